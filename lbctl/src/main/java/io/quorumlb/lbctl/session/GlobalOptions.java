package io.quorumlb.lbctl.session;

import io.quorumlb.client.LocalNode;
import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextFile;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.output.JsonOutput;
import io.quorumlb.lbctl.output.Output;
import io.quorumlb.lbctl.output.OutputFormat;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.TextOutput;
import io.quorumlb.lbctl.output.YamlOutput;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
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

/** The options that every command accepts, before or after the verb. */
public final class GlobalOptions {
    /** The option that shows the complete help. */
    public static final String HELP_ALL = "--help-all";

    /** The options that show help. */
    public static final List<String> HELP = List.of("-h", "--help", HELP_ALL);

    /** The environment variable that lists the endpoints if {@code --endpoints} is absent. */
    public static final String ENDPOINTS_VARIABLE = "LBCTL_ENDPOINTS";

    private static final String CONTEXT_VARIABLE = "LBCTL_CONTEXT";
    private static final String ENDPOINTS_DEFAULT = "127.0.0.1:7403";

    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);

    private final OptionValue<String> endpoints = OptionValue.empty();
    private final OptionValue<String> context = OptionValue.empty();
    private final OptionValue<String> tlsCa = OptionValue.empty();
    private final OptionValue<String> tlsCert = OptionValue.empty();
    private final OptionValue<String> tlsKey = OptionValue.empty();
    private final OptionValue<String> tlsServerName = OptionValue.empty();
    private final OptionValue<String> tokenFile = OptionValue.empty();
    private final OptionValue<Duration> timeout = OptionValue.empty();
    private final OptionValue<OutputFormat> output = OptionValue.of(OutputFormat.TABLE);
    private final OptionValue<Boolean> linearizable = OptionValue.of(false);
    private final OptionValue<Boolean> watch = OptionValue.of(false);
    private final OptionValue<Duration> interval = OptionValue.of(Duration.ofSeconds(2));
    private final OptionValue<Boolean> help = OptionValue.of(false);

    /** The value of an option, or its default. */
    private static final class OptionValue<V> implements IGetter, ISetter {
        private @Nullable V value;

        private OptionValue(@Nullable V value) {
            this.value = value;
        }

        static <V> OptionValue<V> empty() {
            return new OptionValue<>(null);
        }

        static <V> OptionValue<V> of(V value) {
            return new OptionValue<>(value);
        }

        Optional<V> value() {
            return Optional.ofNullable(value);
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"}) // picocli dictates the signature
        public <T> T get() {
            return (T) value;
        }

        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // picocli passes a value of the option's type, or null
        public <T> T set(T given) {
            T before = (T) value;
            value = (V) given;
            return before;
        }
    }

    /**
     * Returns the picocli option specs. They are built in code because reading the first annotation takes as long as a
     * request to a node.
     */
    public List<OptionSpec> specs() {
        return List.of(
                text(
                        endpoints,
                        "--endpoints",
                        "H:P,...",
                        "HTTP API endpoints of the nodes, in failover order. https://H:P uses TLS, as does H:P if a CA is set; unix:PATH is a socket. Default: LBCTL_ENDPOINTS, then the context, then "
                                + LocalNode.SOCKET + " if accessible, then " + ENDPOINTS_DEFAULT + "."),
                text(
                        context,
                        "--context",
                        "CONTEXT",
                        "Saved connection to use (see 'lbctl config'). Default: LBCTL_CONTEXT, then the current context."),
                text(
                        tlsCa,
                        "--tls-ca",
                        "FILE",
                        "CA certificates (PEM) for verifying the nodes. Default: LBCTL_TLS_CA, then the context."),
                text(
                        tlsCert,
                        "--tls-cert",
                        "FILE",
                        "Client certificate (PEM). Default: LBCTL_TLS_CERT, then the context."),
                text(
                        tlsKey,
                        "--tls-key",
                        "FILE",
                        "Client private key (PEM). Default: LBCTL_TLS_KEY, then the context."),
                text(
                        tlsServerName,
                        "--tls-server-name",
                        "NAME",
                        "Host name expected in the nodes' certificates. Default: LBCTL_TLS_SERVER_NAME, then the context, then the endpoint's host."),
                text(
                        tokenFile,
                        "--token-file",
                        "FILE",
                        "File containing a bearer token. Default: LBCTL_TOKEN_FILE, then the context."),
                time(
                        timeout,
                        "--timeout",
                        "Time to wait for the cluster, 1ms..24h; the start of lbctl does not count. Default: 5s; 60s for commands that wait for the nodes; 11m for pool upgrade."),
                option(linearizable, boolean.class, "--linearizable")
                        .description(
                                "Include every write committed before the command, through any node. Fails without a quorum.")
                        .build(),
                option(output, OutputFormat.class, "-o", "--output")
                        .paramLabel("FORMAT")
                        .description(
                                "Output format: table, wide (all columns, not truncated), json (proto3 JSON of the response) or yaml. Default: table.")
                        .build(),
                option(watch, boolean.class, "--watch")
                        .description("Refresh the output in place until Ctrl-C. Read-only commands on a terminal only.")
                        .build(),
                time(interval, "--every", "Refresh interval for --watch and top, 1ms..24h. Default: 2s."),
                option(help, boolean.class, "-h", "--help", HELP_ALL)
                        .usageHelp(true)
                        .description("Show the help. Only --help-all goes beyond one screen.")
                        .build());
    }

    /** Returns true if the argument is a global option whose value is the next argument. */
    public static boolean takesValue(String argument) {
        return argument.startsWith("-")
                && new GlobalOptions()
                        .specs().stream()
                                .anyMatch(option -> option.arity().max() > 0
                                        && List.of(option.names()).contains(argument));
    }

    private static OptionSpec.Builder option(OptionValue<?> holder, Class<?> type, String... names) {
        return OptionSpec.builder(names)
                .type(type)
                .scopeType(ScopeType.INHERIT)
                .initialValue(holder.value)
                .getter(holder)
                .setter(holder);
    }

    private static OptionSpec text(OptionValue<String> holder, String name, String label, String description) {
        return option(holder, String.class, name)
                .paramLabel(label)
                .description(description)
                .build();
    }

    private static OptionSpec time(OptionValue<Duration> holder, String name, String description) {
        return option(holder, Duration.class, name)
                .paramLabel("TIME")
                .converters(new DurationConverter.Wait())
                .description(description)
                .build();
    }

    /** Returns the connection settings given as options. */
    ConnectionSettings connectionSettings() {
        SortedMap<String, String> values = new TreeMap<>();
        endpoints.value().ifPresent(value -> values.put(ConnectionSettings.ENDPOINTS, value));
        tlsCa.value().ifPresent(value -> values.put(ConnectionSettings.TLS_CA, value));
        tlsCert.value().ifPresent(value -> values.put(ConnectionSettings.TLS_CERT, value));
        tlsKey.value().ifPresent(value -> values.put(ConnectionSettings.TLS_KEY, value));
        tlsServerName.value().ifPresent(value -> values.put(ConnectionSettings.TLS_SERVER_NAME, value));
        tokenFile.value().ifPresent(value -> values.put(ConnectionSettings.TOKEN_FILE, value));
        return new ConnectionSettings(values);
    }

    /** Returns the context name from {@code --context} or the environment. */
    Optional<String> context(Map<String, String> environment) {
        return context.value()
                .or(() -> Optional.of(environment.getOrDefault(CONTEXT_VARIABLE, ""))
                        .filter(name -> !name.isBlank()));
    }

    /**
     * Returns the connection to the cluster. Options override environment variables, which override the context.
     *
     * @throws CommandFailure if a setting is malformed
     */
    ClusterConnection connection(Map<String, String> environment) {
        ConnectionSettings options = connectionSettings();
        ConnectionSettings variables = ConnectionSettings.of(environment);
        Contexts contexts = ContextFile.read(environment);
        Optional<String> name = context(environment).or(contexts::current);
        ConnectionSettings saved = name.map(contexts::get).orElseGet(() -> new ConnectionSettings(new TreeMap<>()));
        ConnectionSettings all = options.withDefaults(variables).withDefaults(saved);
        String origin;
        if (options.get(ConnectionSettings.ENDPOINTS).isPresent()) {
            origin = "--endpoints";
        } else if (variables.get(ConnectionSettings.ENDPOINTS).isPresent()) {
            origin = ENDPOINTS_VARIABLE;
        } else {
            origin = "context " + name.orElse("");
        }
        if (all.values().isEmpty() && LocalNode.DEFAULT.reachable()) {
            return new ClusterConnection(LocalNode.DEFAULT.endpoints(), all);
        }
        String text = all.get(ConnectionSettings.ENDPOINTS).orElse(ENDPOINTS_DEFAULT);
        return new ClusterConnection(ClusterConnection.parseEndpoints(text, origin), all);
    }

    /** Returns the time for which a command waits for responses. */
    Duration timeout() {
        return timeout(TIMEOUT_DEFAULT);
    }

    /** Returns the value of {@code --timeout}, or the given default. */
    Duration timeout(Duration fallback) {
        return timeout.value().orElse(fallback);
    }

    /** Returns true if the user chose the timeout. */
    boolean hasTimeout() {
        return timeout.value().isPresent();
    }

    /** Returns true if reads must be linearizable. */
    boolean linearizable() {
        return linearizable.value().orElseThrow();
    }

    /** Returns the output format. */
    OutputFormat output() {
        return output.value().orElseThrow();
    }

    /** Returns the printer for the selected output format. */
    Output printer(Console console) {
        return switch (output()) {
            case TABLE -> new TextOutput(console, Page.Width.NORMAL);
            case WIDE -> new TextOutput(console, Page.Width.WIDE);
            case JSON -> new JsonOutput(console);
            case YAML -> new YamlOutput(console);
        };
    }

    /** Returns the value of {@code --every}. */
    Duration refreshInterval() {
        return interval.value().orElseThrow();
    }

    /** Returns the refresh interval; empty without {@code --watch}. */
    Optional<Duration> interval() {
        return watch.value().equals(Optional.of(true)) ? interval.value() : Optional.empty();
    }
}
