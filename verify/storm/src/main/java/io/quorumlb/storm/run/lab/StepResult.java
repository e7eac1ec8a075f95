package io.quorumlb.storm.run.lab;

/** How a step of the plan ended. */
public sealed interface StepResult {
    /** It was carried out and has ended. */
    record Done() implements StepResult {}

    /** Its script or the cluster rejected it, usually because of another fault. */
    record Skipped(String reason) implements StepResult {}

    /** It began, but reported an error, such as a timeout while it waited for a node that has another fault. */
    record Warning(String message) implements StepResult {}
}
