package io.quorumlb.lbctl.client;

import io.grpc.Status;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;

/** Converts a gRPC status into a one-line error message with a next step. */
public final class StatusSentence {
    /** The message for an RPC that the node's version does not implement. */
    public static final String UNKNOWN_CALL = "the node does not implement this RPC";

    private StatusSentence() {}

    /** Returns the command failure for a node's error status. */
    public static CommandFailure failure(Status status) {
        CommandFailure failure = describe(status);
        return status.getCause() instanceof ErrorDetails details ? failure.withRejection(details.rejection()) : failure;
    }

    private static CommandFailure describe(Status status) {
        String what = description(status);
        return switch (status.getCode()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> no(what, "correct the value and retry");
            case NOT_FOUND ->
                // Current nodes already list the existing names in the message.
                what.endsWith("does not exist") ? no(what, "list the existing objects and check the name") : no(what);
            case ALREADY_EXISTS ->
                no(
                        what,
                        what.endsWith("exists already")
                                ? "choose another name, or delete the existing one first"
                                : "choose another value, or change the existing object");
            case FAILED_PRECONDITION ->
                // Most of these messages already include a next step.
                what.contains(": ") ? no(what) : no(what, "resolve this and retry");
            // Waiting never resolves a revision conflict, and the node names the next step itself.
            case ABORTED ->
                what.contains(": ") ? no(what) : no(what, "read the current state, then run the command again");
            case RESOURCE_EXHAUSTED -> no(what, "retry shortly");
            case PERMISSION_DENIED -> no(what, "or ask a user who has that role");
            case UNAUTHENTICATED -> no(what, "'lbctl config set-context' saves the credentials");
            case UNIMPLEMENTED -> no(UNKNOWN_CALL, "use an lbctl of the same version as the node");
            case UNKNOWN -> unknown(what, "the write may still be committed: check before you retry");
            case DEADLINE_EXCEEDED -> unknown(what, "check the state before you retry, and raise --timeout");
            default -> unknown("node error: " + what, "see the node's log, or use another node with --endpoints");
        };
    }

    /** Returns the first line of the status description, or the name of the code if there is no description. */
    static String description(Status status) {
        String description = status.getDescription();
        return description == null || description.isBlank()
                ? status.getCode().name()
                : description.lines().findFirst().orElseThrow().strip();
    }

    private static CommandFailure no(String what, String next) {
        return no("%s; %s".formatted(what, next));
    }

    private static CommandFailure no(String what) {
        return new CommandFailure(ExitCode.NO, "rejected: " + what);
    }

    private static CommandFailure unknown(String what, String next) {
        return new CommandFailure(ExitCode.UNKNOWN, "%s; %s".formatted(what, next));
    }
}
