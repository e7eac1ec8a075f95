package io.quorumlb.kube;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorumlb.client.CredentialsException;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.kube.apiserver.Leadership;
import io.quorumlb.kube.model.AddressPool;
import io.quorumlb.kube.model.ForwardingChoice;
import io.quorumlb.kube.model.Settings;
import io.quorumlb.kube.runtime.Controller;
import io.quorumlb.kube.runtime.HealthServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The entry point of the Kubernetes controller. */
@Command(
        name = "lbkube",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        abbreviateSynopsis = true,
        showAtFileInUsageHelp = true,
        usageHelpWidth = 100,
        description = "Serve Kubernetes Services of type LoadBalancer with a quorumlb cluster.")
public final class Lbkube implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(Lbkube.class);
    private static final int EXIT_FAILURE = 1;
    private static final int EXIT_USAGE = 64;
    private static final Pattern DURATION = Pattern.compile("([0-9]{1,6})(ms|s|m|h)");

    @Mixin
    final ServiceOptions services = new ServiceOptions();

    @Mixin
    final ConnectionOptions connections = new ConnectionOptions();

    @Option(
            names = "--lease-namespace",
            paramLabel = "NAME",
            description = "Namespace of the Lease lbkube-ID. Default: quorumlb-system.")
    String leaseNamespace = "quorumlb-system";

    @Option(
            names = "--lease-duration",
            paramLabel = "TIME",
            description = "Time after which a standby replaces a silent leader; at least 3s. Default: 15s.")
    Duration leaseDuration = Duration.ofSeconds(15);

    @Option(
            names = "--http",
            paramLabel = "[HOST]:PORT",
            description = "Address of /healthz, /readyz and /metrics. Default: 127.0.0.1:7410.")
    InetSocketAddress http = parseListenAddress("127.0.0.1:7410");

    private volatile boolean stopping;

    private Lbkube() {}

    /** Exits with 64 for invalid options, and with 1 if the Lease is lost. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        var line = new CommandLine(new Lbkube());
        line.getCommandSpec()
                .version("lbkube "
                        + Objects.requireNonNullElse(
                                Lbkube.class.getPackage().getImplementationVersion(), "development"));
        register(line, AddressPool.class, AddressPool::parse);
        register(line, ForwardingChoice.class, ForwardingChoice::parse);
        register(line, Duration.class, Lbkube::parseDuration);
        register(line, InetSocketAddress.class, Lbkube::parseListenAddress);
        return line.setParameterExceptionHandler((error, _) -> usageError(line, error))
                .setExecutionExceptionHandler((error, _, _) -> {
                    if (error instanceof IllegalArgumentException || error instanceof CredentialsException) {
                        return usageError(line, error);
                    }
                    throw error;
                });
    }

    @Override
    public Integer call() throws InterruptedException {
        Settings settings = services.settings();
        if (leaseDuration.toSeconds() < 3) {
            throw new IllegalArgumentException("--lease-duration %dms is below 3s".formatted(leaseDuration.toMillis()));
        }
        try (QuorumlbClient quorumlb = connections.quorumlb();
                KubernetesClient kubernetes = connections.kubernetes()) {
            LOG.info(
                    "event=starting cluster-id={} api-server={} address-pools={}",
                    settings.clusterId(),
                    kubernetes.getMasterUrl(),
                    settings.addressPools());
            var leadership =
                    new Leadership(kubernetes, leaseNamespace, "lbkube-" + settings.clusterId(), leaseDuration);
            run(new Controller(settings, services.codec(), kubernetes, quorumlb, leadership), leadership);
        }
        return EXIT_FAILURE;
    }

    private void run(Controller controller, Leadership leadership) throws InterruptedException {
        Thread shutdown = Thread.ofPlatform().unstarted(() -> {
            stopping = true;
            leadership.resign();
        });
        Runtime.getRuntime().addShutdownHook(shutdown);
        try (var _ = new HealthServer(http, controller)) {
            controller.run();
            if (stopping) {
                // The release of the Lease still needs the client.
                shutdown.join();
            } else {
                LOG.error("event=lease-lost exiting; traffic and health checks continue");
            }
        } catch (IOException e) {
            LOG.error("event=listen-failed --http {}:{}: {}", http.getHostString(), http.getPort(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("event=defect", e);
        }
    }

    private static int usageError(CommandLine line, Exception error) {
        line.getErr().println("lbkube: " + error.getMessage());
        line.getErr().println("See 'lbkube --help'.");
        return EXIT_USAGE;
    }

    private static <T> void register(CommandLine line, Class<T> type, Function<String, T> parser) {
        line.registerConverter(type, text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new CommandLine.TypeConversionException(e.getMessage());
            }
        });
    }

    private static Duration parseDuration(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'%s' is not a time such as 500ms, 15s, 5m or 1h".formatted(text));
        }
        long count = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            default -> Duration.ofHours(count);
        };
    }

    private static InetSocketAddress parseListenAddress(String text) {
        if (!text.matches(".*:[0-9]{1,5}")) {
            throw new IllegalArgumentException(
                    "'%s' is not an address such as 127.0.0.1:7410 or :7410".formatted(text));
        }
        int colon = text.lastIndexOf(':');
        int port = Integer.parseInt(text.substring(colon + 1));
        return colon == 0 ? new InetSocketAddress(port) : new InetSocketAddress(text.substring(0, colon), port);
    }
}
