package io.quorumlb.lbctl.client;

import io.grpc.Status;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;

/** Converts a gRPC status into a one-line error message with a next step. */
public final class StatusMessages {
    /** The message for an RPC that the node's version does not implement. */
    public static final String UNKNOWN_CALL = "the node does not implement this RPC";

    private StatusMessages() {}

    /** Returns the command failure for a node's error status. */
    public static CommandFailure failure(Status status) {
        CommandFailure failure = describe(status);
        return status.getCause() instanceof ErrorDetails details ? failure.withRejection(details.rejection()) : failure;
    }

    private static CommandFailure describe(Status status) {
        String message = description(status);
        return switch (status.getCode()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> rejected(message, "correct the value and retry");
            case NOT_FOUND ->
                // Current nodes already list the existing names in the message.
                message.endsWith("does not exist")
                        ? rejected(message, "list the existing objects and check the name")
                        : rejected(message);
            case ALREADY_EXISTS ->
                rejected(
                        message,
                        message.endsWith("exists already")
                                ? "choose another name, or delete the existing one first"
                                : "choose another value, or change the existing object");
            case FAILED_PRECONDITION ->
                // Most of these messages already include a next step.
                message.contains(": ") ? rejected(message) : rejected(message, "resolve this and retry");
            // Waiting never resolves a revision conflict, and the node names the next step itself.
            case ABORTED ->
                message.contains(": ")
                        ? rejected(message)
                        : rejected(message, "read the current state, then run the command again");
            case RESOURCE_EXHAUSTED -> rejected(message, "retry shortly");
            case PERMISSION_DENIED -> rejected(message, "or ask a user who has that role");
            case UNAUTHENTICATED -> rejected(message, "'lbctl config set-context' saves the credentials");
            case UNIMPLEMENTED -> rejected(UNKNOWN_CALL, "use an lbctl of the same version as the node");
            case UNKNOWN -> unknown(message, "the write may still be committed: check before you retry");
            case DEADLINE_EXCEEDED -> unknown(message, "check the state before you retry, and raise --timeout");
            default -> unknown("node error: " + message, "see the node's log, or use another node with --endpoints");
        };
    }

    /** Returns the first line of the status description, or the name of the code if there is no description. */
    static String description(Status status) {
        String description = status.getDescription();
        return description == null || description.isBlank()
                ? status.getCode().name()
                : description.lines().findFirst().orElseThrow().strip();
    }

    private static CommandFailure rejected(String message, String hint) {
        return rejected("%s; %s".formatted(message, hint));
    }

    private static CommandFailure rejected(String message) {
        return new CommandFailure(ExitCode.FAILURE, "rejected: " + message);
    }

    private static CommandFailure unknown(String message, String hint) {
        return new CommandFailure(ExitCode.UNKNOWN, "%s; %s".formatted(message, hint));
    }
}
