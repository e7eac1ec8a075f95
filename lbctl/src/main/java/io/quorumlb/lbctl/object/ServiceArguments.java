package io.quorumlb.lbctl.object;

import io.grpc.Status;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.Listener;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Lets a service's name stand for its pool in every POOL argument. A pool of that name takes precedence, except with
 * {@code --service}.
 */
public final class ServiceArguments {
    private static final String SERVICE = "--service";
    private static final String POOL = "--pool";

    private ServiceArguments() {}

    /** Adds {@code --service} to a member command that has {@code --pool}. */
    public static void addOption(CommandSpec command) {
        if (selectsMembers(command)) {
            command.addOption(OptionSpec.builder(SERVICE)
                    .type(String.class)
                    .paramLabel("SERVICE")
                    .description("Like --pool, with the pool of this service.")
                    .build());
        }
    }

    private static boolean selectsMembers(CommandSpec command) {
        return command.parent().name().equals("member") && command.optionsMap().containsKey(POOL);
    }

    /** Runs a command. If a node rejects its pool as unknown and a service has that name, runs it with that service's pool. */
    public static ExitCode run(SessionCommand command, ParseResult parsed, Session session) {
        if (selectsMembers(parsed.commandSpec()) && parsed.hasMatchedOption(SERVICE)) {
            resolveOption(parsed, session);
        }
        try {
            return session.run(command);
        } catch (CommandFailure failure) {
            // A repeated deletion must not reach the pool that has replaced the deleted one.
            String name = missingPool(failure)
                    .filter(_ -> !parsed.commandSpec().name().equals("delete"))
                    .orElseThrow(() -> failure);
            List<ArgSpec> arguments = parsed.matchedArgs().stream()
                    .filter(argument -> argument.paramLabel().contains("POOL")
                            && argument.originalStringValues().stream().anyMatch(text -> namesPool(text, name)))
                    .toList();
            if (arguments.isEmpty()) {
                throw failure;
            }
            String pool;
            try {
                pool = poolOf(name, session).orElseThrow(() -> failure);
            } catch (CommandFailure _) {
                // The rejection is definite, whatever became of the lookup.
                throw failure;
            }
            for (ArgSpec argument : arguments) {
                argument.setValue(withPool(argument.getValue(), name, pool));
            }
            return session.run(command);
        }
    }

    private static void resolveOption(ParseResult parsed, Session session) {
        String service = parsed.matchedOptionValue(SERVICE, "");
        if (service.isBlank() || parsed.hasMatchedOption(POOL)) {
            throw new CommandFailure(ExitCode.USAGE, "--service needs a name, and cannot be combined with --pool");
        }
        parsed.commandSpec()
                .findOption(POOL)
                .setValue(Optional.of(poolOf(service, session).orElse(service)));
    }

    private static Optional<String> missingPool(CommandFailure failure) {
        return failure.rejection()
                .filter(rejection -> rejection.code() == Status.Code.NOT_FOUND
                        && "pool".equals(rejection.metadata().get("kind")))
                .map(rejection -> rejection.metadata().get("name"));
    }

    /** Returns and reports the pool of a service, if it has another name. */
    private static Optional<String> poolOf(String service, Session session) {
        Optional<String> pool = session.queryQuietly(ObjectPages.listeners()::fetchAll).getListenersList().stream()
                .filter(listener -> listener.getName().equals(service))
                .map(Listener::getPool)
                .filter(name -> !name.equals(service))
                .findFirst();
        pool.ifPresent(name -> session.report("service %s uses pool %s".formatted(service, name)));
        return pool;
    }

    private static boolean namesPool(String argument, String name) {
        return argument.equals(name) || argument.startsWith(name + "/");
    }

    private static Object withPool(Object value, String service, String pool) {
        return switch (value) {
            case String text when namesPool(text, service) -> pool + text.substring(service.length());
            case MemberPath path -> new MemberPath(pool, path.member());
            case Optional<?> optional -> optional.map(present -> withPool(present, service, pool));
            case List<?> list ->
                list.stream().map(item -> withPool(item, service, pool)).toList();
            default -> value;
        };
    }
}
