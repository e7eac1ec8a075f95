package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.client.ClusterConnection;
import io.quorumlb.lbctl.client.Endpoint;
import io.quorumlb.lbctl.client.LocalNode;
import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextFile;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.option.TimeConverter;
import io.quorumlb.lbctl.output.OutputFormat;
import io.quorumlb.lbctl.run.CommandFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.IGetter;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ScopeType;

/** The options that every command takes, before or after the verb. */
public final class GlobalOptions {
    /** Variable that names the endpoints when the option does not. */
    public static final String ENDPOINTS_VARIABLE = "LBCTL_ENDPOINTS";

    private static final String CONTEXT_VARIABLE = "LBCTL_CONTEXT";
    private static final String ENDPOINTS_DEFAULT = "127.0.0.1:7403";

    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);

    private final Held<String> endpoints = Held.empty();
    private final Held<String> context = Held.empty();
    private final Held<String> tlsCa = Held.empty();
    private final Held<String> tlsCert = Held.empty();
    private final Held<String> tlsKey = Held.empty();
    private final Held<String> tlsServerName = Held.empty();
    private final Held<String> tokenFile = Held.empty();
    private final Held<Duration> timeout = Held.empty();
    private final Held<OutputFormat> output = Held.of(OutputFormat.TABLE);
    private final Held<Boolean> watch = Held.of(false);
    private final Held<Duration> interval = Held.of(Duration.ofSeconds(2));
    private final Held<Boolean> help = Held.of(false);

    /** What an option was given, or holds without that. */
    private static final class Held<V> implements IGetter, ISetter {
        private @Nullable V value;

        private Held(@Nullable V value) {
            this.value = value;
        }

        static <V> Held<V> empty() {
            return new Held<>(null);
        }

        static <V> Held<V> of(V value) {
            return new Held<>(value);
        }

        Optional<V> value() {
            return Optional.ofNullable(value);
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"}) // the form is picocli's
        public <T> T get() {
            return (T) value;
        }

        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // picocli gives what the option's type says, or null
        public <T> T set(T given) {
            T before = (T) value;
            value = (V) given;
            return before;
        }
    }

    /**
     * Returns the options for the model of a line. They are no annotations, as those of commands are: to read the first one takes as long
     * as asking a node.
     */
    public List<OptionSpec> specs() {
        return List.of(
                text(
                        endpoints,
                        "--endpoints",
                        "H:P,...",
                        "JSON ports of nodes to ask; the next one if one cannot be reached. https://H:P is reached"
                                + " over TLS, H:P too if a CA is given; unix:PATH is a socket. Default: LBCTL_ENDPOINTS,"
                                + " the context's, the node of this machine by "
                                + LocalNode.SOCKET
                                + " if that may be opened, or "
                                + ENDPOINTS_DEFAULT
                                + "."),
                text(
                        context,
                        "--context",
                        "NAME",
                        "Use the settings of a context ('lbctl config'). Default: LBCTL_CONTEXT, or the current one."),
                text(
                        tlsCa,
                        "--tls-ca",
                        "FILE",
                        "Certificates (PEM) that sign those of the nodes. Default: LBCTL_TLS_CA, or the context's."),
                text(
                        tlsCert,
                        "--tls-cert",
                        "FILE",
                        "Certificate (PEM) that says who asks. Default: LBCTL_TLS_CERT, or the context's."),
                text(tlsKey, "--tls-key", "FILE", "Its key (PEM). Default: LBCTL_TLS_KEY, or the context's."),
                text(
                        tlsServerName,
                        "--tls-server-name",
                        "NAME",
                        "Name in the nodes' certificates. Default: LBCTL_TLS_SERVER_NAME, the context's, or the"
                                + " endpoint's."),
                text(
                        tokenFile,
                        "--token-file",
                        "FILE",
                        "File with a token that says who asks. Default: LBCTL_TOKEN_FILE, or the context's."),
                time(
                        timeout,
                        "--timeout",
                        "Time for the whole command, 1ms..24h. Default: 5s; 60s for commands that wait for the nodes, 11m for pool upgrade."),
                option(output, OutputFormat.class, "-o", "--output")
                        .paramLabel("FORMAT")
                        .description(
                                "table, wide (lists with labels, revision and id), json (proto3 JSON of the response)"
                                        + " or yaml (the same). Default: table.")
                        .build(),
                option(watch, boolean.class, "--watch")
                        .description("Of commands that only show: show it again and again in place, until Ctrl-C; on a"
                                + " terminal only.")
                        .build(),
                time(interval, "--every", "Time between two looks with --watch, 1ms..24h. Default: 2s."),
                option(help, boolean.class, "-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
    }

    private static OptionSpec.Builder option(Held<?> held, Class<?> type, String... names) {
        return OptionSpec.builder(names)
                .type(type)
                .scopeType(ScopeType.INHERIT)
                .initialValue(held.value)
                .getter(held)
                .setter(held);
    }

    private static OptionSpec text(Held<String> held, String name, String label, String description) {
        return option(held, String.class, name)
                .paramLabel(label)
                .description(description)
                .build();
    }

    private static OptionSpec time(Held<Duration> held, String name, String description) {
        return option(held, Duration.class, name)
                .paramLabel("TIME")
                .converters(new TimeConverter.Wait())
                .description(description)
                .build();
    }

    /** Returns what the options say of how a cluster is reached. */
    ConnectionSettings given() {
        SortedMap<String, String> values = new TreeMap<>();
        endpoints.value().ifPresent(value -> values.put(ConnectionSettings.ENDPOINTS, value));
        tlsCa.value().ifPresent(value -> values.put(ConnectionSettings.TLS_CA, value));
        tlsCert.value().ifPresent(value -> values.put(ConnectionSettings.TLS_CERT, value));
        tlsKey.value().ifPresent(value -> values.put(ConnectionSettings.TLS_KEY, value));
        tlsServerName.value().ifPresent(value -> values.put(ConnectionSettings.TLS_SERVER_NAME, value));
        tokenFile.value().ifPresent(value -> values.put(ConnectionSettings.TOKEN_FILE, value));
        return new ConnectionSettings(values);
    }

    /** Returns the name of the context that option or variable ask for. */
    Optional<String> context(Map<String, String> environment) {
        return context.value()
                .or(() -> Optional.of(environment.getOrDefault(CONTEXT_VARIABLE, ""))
                        .filter(name -> !name.isBlank()));
    }

    /**
     * Returns the way to the nodes to ask: options before variables before the context.
     *
     * @throws CommandFailure if one of them is malformed, or a file cannot be used
     */
    ClusterConnection connection(Map<String, String> environment) {
        ConnectionSettings options = given();
        ConnectionSettings variables = ConnectionSettings.of(environment);
        Contexts contexts = ContextFile.read(environment);
        Optional<String> name = context(environment).or(contexts::current);
        ConnectionSettings kept = name.map(contexts::get).orElseGet(() -> new ConnectionSettings(new TreeMap<>()));
        ConnectionSettings all = options.over(variables).over(kept);
        String origin;
        if (options.get(ConnectionSettings.ENDPOINTS).isPresent()) {
            origin = "--endpoints";
        } else if (variables.get(ConnectionSettings.ENDPOINTS).isPresent()) {
            origin = ENDPOINTS_VARIABLE;
        } else {
            origin = "context " + name.orElse("");
        }
        if (all.values().isEmpty() && LocalNode.OF_MACHINE.reachable()) {
            return ClusterConnection.of(LocalNode.OF_MACHINE.endpoints(), all);
        }
        String text = all.get(ConnectionSettings.ENDPOINTS).orElse(ENDPOINTS_DEFAULT);
        return ClusterConnection.of(Endpoint.parseAll(text, origin), all);
    }

    /** Returns the time for the whole command. */
    Duration timeout() {
        return timeout(TIMEOUT_DEFAULT);
    }

    /** Returns the time for the whole command, for one that has more of it unless somebody says how much. */
    Duration timeout(Duration otherwise) {
        return timeout.value().orElse(otherwise);
    }

    /** Returns true if the user chose the timeout. */
    boolean hasTimeout() {
        return timeout.value().isPresent();
    }

    /** Returns how data is written. */
    OutputFormat output() {
        return output.value().orElseThrow();
    }

    /** Returns the time between two looks; empty to look once. */
    Optional<Duration> interval() {
        return watch.value().equals(Optional.of(true)) ? interval.value() : Optional.empty();
    }
}
