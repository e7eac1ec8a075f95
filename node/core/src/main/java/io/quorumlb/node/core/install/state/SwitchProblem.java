package io.quorumlb.node.core.install.state;

/**
 * A problem in the switch's configuration that an operator should fix.
 *
 * @param code the name of the event that logs it, lower case with dashes
 * @param message the problem and the next step
 */
public record SwitchProblem(String code, String message) {}
