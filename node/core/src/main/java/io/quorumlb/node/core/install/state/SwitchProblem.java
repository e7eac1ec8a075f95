package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.report.state.FindingCode;

/**
 * A problem in the switch's configuration that an operator should fix.
 *
 * @param event the name of the event that logs it
 * @param code its doctor code
 * @param message the problem and the next step
 */
public record SwitchProblem(String event, FindingCode code, String message) {}
