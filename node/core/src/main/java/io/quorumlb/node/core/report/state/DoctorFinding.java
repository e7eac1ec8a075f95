package io.quorumlb.node.core.report.state;

/**
 * One problem that the doctor found.
 *
 * @param node the affected node; empty if the problem concerns the whole cluster
 * @param code the kind of problem
 * @param problem a description with the observed value
 */
public record DoctorFinding(String node, FindingCode code, String problem) {}
