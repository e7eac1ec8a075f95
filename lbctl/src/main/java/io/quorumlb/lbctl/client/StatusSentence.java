package io.quorumlb.lbctl.client;

import io.grpc.Status;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;

/** Says a gRPC status in one sentence: what, and what to do next. */
public final class StatusSentence {
    /** How the refusal of a call begins that the node's version does not have. */
    public static final String UNKNOWN_CALL = "the node does not know this call";

    private StatusSentence() {}

    /** Returns the failure that a node's refusal ends the command with. */
    public static CommandFailure failure(Status status) {
        CommandFailure failure = describe(status);
        return status.getCause() instanceof ErrorDetails details ? failure.withRejection(details.rejection()) : failure;
    }

    private static CommandFailure describe(Status status) {
        String what = description(status);
        return switch (status.getCode()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> no(what, "correct the value and try again");
            case NOT_FOUND ->
                // Present nodes say what there is.
                what.endsWith("does not exist") ? no(what, "list what there is and check the name") : no(what);
            case ALREADY_EXISTS ->
                no(
                        what,
                        what.endsWith("exists already")
                                ? "choose another name, or delete the existing one first"
                                : "choose another, or change what is there");
            case FAILED_PRECONDITION ->
                // Most say themselves what to do.
                what.contains(": ") ? no(what) : no(what, "remove the obstacle and try again");
            // Waiting never resolves a revision conflict, and the node names the next step itself.
            case ABORTED ->
                what.contains(": ") ? no(what) : no(what, "read the current state, then run the command again");
            case RESOURCE_EXHAUSTED -> no(what, "try again in a moment");
            case PERMISSION_DENIED -> no(what, "or ask somebody who may");
            case UNAUTHENTICATED -> no(what, "'lbctl config set-context' keeps them for later");
            case UNIMPLEMENTED -> no(UNKNOWN_CALL, "use the lbctl of its version");
            case UNKNOWN -> unknown(what, "it may still be committed: look before you repeat it");
            case DEADLINE_EXCEEDED -> unknown(what, "look before you repeat it, and allow more with --timeout");
            default -> unknown("the node failed: " + what, "see its log, or ask another node with --endpoints");
        };
    }

    /** Returns the node's own words, or the name of the code if it gave none. */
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
        return new CommandFailure(ExitCode.NO, "refused: " + what);
    }

    private static CommandFailure unknown(String what, String next) {
        return new CommandFailure(ExitCode.UNKNOWN, "%s; %s".formatted(what, next));
    }
}
