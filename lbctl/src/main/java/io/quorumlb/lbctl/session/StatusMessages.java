package io.quorumlb.lbctl.session;

import io.grpc.Status;
import io.quorumlb.client.CredentialsException;
import io.quorumlb.client.EndpointFailure;
import io.quorumlb.client.RejectedException;
import io.quorumlb.client.UnavailableException;
import io.quorumlb.client.UnknownOutcomeException;
import io.quorumlb.client.WatchExpiredException;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Converts the client library's errors into an exit code and a one-line message with a next step. */
final class StatusMessages {
    private StatusMessages() {}

    static CommandFailure failure(RejectedException e) {
        return describe(e.code(), e.getMessage(), e.metadata())
                .withRejection(new Rejection(e.code(), e.reason(), e.metadata(), e.fieldErrors()));
    }

    static CommandFailure failure(WatchExpiredException e) {
        return describe(Status.Code.OUT_OF_RANGE, e.getMessage(), Map.of());
    }

    static CommandFailure failure(CredentialsException e) {
        String option = switch (e.kind()) {
            case CA -> "--tls-ca";
            case CERTIFICATE -> "--tls-cert";
            case KEY -> "--tls-key";
            case TOKEN -> "--token-file";
        };
        return new CommandFailure(ExitCode.USAGE, option + " " + e.problem());
    }

    /**
     * Returns the failure of a request that no node served.
     *
     * @param outcome the effect on a write, ending in a separator; empty for a read
     */
    static CommandFailure failure(UnavailableException e, String outcome, Duration timeout) {
        if (e.timedOut() || e.failures().isEmpty()) {
            String reasons = e.failures().isEmpty() ? "" : " (%s)".formatted(describe(e.failures()));
            return unknown(timedOut(timeout) + reasons, outcome + "raise --timeout");
        }
        return nodeError(e.failures())
                .orElseGet(() -> unknown(
                        "no node is available: " + describe(e.failures()),
                        "%sretry, or select other nodes with --endpoints or %s"
                                .formatted(outcome, GlobalOptions.ENDPOINTS_VARIABLE)));
    }

    /** Returns the failure of a write that a node may have executed. */
    static CommandFailure failure(UnknownOutcomeException e, Duration timeout) {
        return nodeError(e.failures())
                .filter(_ -> !e.requestId().isEmpty())
                .orElseGet(
                        () -> unknown(
                                "the outcome is unknown: "
                                        + (e.failures().isEmpty() ? timedOut(timeout) : describe(e.failures())),
                                e.requestId().isEmpty()
                                        ? "the request may still take effect: check 'lbctl cluster status' before you retry"
                                        : "the write may still be committed: check 'lbctl status' and 'lbctl history' before you retry"));
    }

    /** Returns the error of the last node, if that node itself reported an unknown outcome. */
    private static Optional<CommandFailure> nodeError(List<EndpointFailure> failures) {
        if (failures.isEmpty() || failures.getLast().kind() != EndpointFailure.Kind.UNKNOWN_OUTCOME) {
            return Optional.empty();
        }
        EndpointFailure last = failures.getLast();
        return last.code().map(code -> describe(code, last.message(), Map.of()));
    }

    private static String timedOut(Duration timeout) {
        return "timed out after " + DurationText.exact(timeout.toMillis());
    }

    private static String describe(List<EndpointFailure> failures) {
        return failures.stream().map(StatusMessages::describe).collect(Collectors.joining(", "));
    }

    /** Describes a failed attempt and names the option that can fix it. */
    static String describe(EndpointFailure failure) {
        return switch (failure.kind()) {
            case TLS_REQUIRED, UNTRUSTED_CERTIFICATE -> failure + " (see --tls-ca)";
            case WRONG_SERVER_NAME -> failure + " (see --tls-server-name)";
            case UNREACHABLE, UNAVAILABLE, UNKNOWN_OUTCOME, MISCONFIGURED -> failure.toString();
        };
    }

    private static CommandFailure describe(Status.Code code, String description, Map<String, String> metadata) {
        String message = description.strip().lines().findFirst().orElseThrow().strip();
        boolean aboutName = metadata.containsKey("name") && !metadata.containsKey("value");
        return switch (code) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> rejected(message, "correct the value and retry");
            case NOT_FOUND ->
                // The hint of a node lists the existing names.
                aboutName && !metadata.containsKey("hinted")
                        ? rejected(message, "list the existing objects and check the name")
                        : rejected(message);
            case ALREADY_EXISTS ->
                rejected(
                        message,
                        aboutName
                                ? "choose another name, or delete the existing one first"
                                : "choose another value, or change the existing object");
            // The next step depends on the cause, so the node names it.
            case FAILED_PRECONDITION, ABORTED -> rejected(message);
            case RESOURCE_EXHAUSTED -> rejected(message, "retry shortly");
            case PERMISSION_DENIED -> rejected(message, "or ask a user who has that role");
            case UNAUTHENTICATED -> rejected(message, "'lbctl config set-context' saves the credentials");
            case UNIMPLEMENTED ->
                rejected("the node does not implement this RPC", "use an lbctl of the same version as the node");
            case UNKNOWN -> unknown(message, "the write may still be committed: check before you retry");
            case DEADLINE_EXCEEDED -> unknown(message, "check the state before you retry, and raise --timeout");
            default -> unknown("node error: " + message, "see the node's log, or use another node with --endpoints");
        };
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
