package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for the request and expected response of an HTTP or HTTPS probe. */
final class HttpCheckOptions {
    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "Request path, starting with a slash (HTTP and HTTPS). Default: /.")
    private Optional<String> path = Optional.empty();

    @Option(
            names = "--method",
            paramLabel = "get|head|options|post",
            description = "Request method (HTTP and HTTPS). Default: get.")
    private Optional<String> method = Optional.empty();

    @Option(
            names = "--header",
            paramLabel = "NAME:VALUE",
            description = "Request header, for example 'Host: shop.example.com' (HTTP and HTTPS). An empty value"
                    + " removes the header. Repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--expect-status",
            paramLabel = "CODES",
            description = "Status codes that count as success, for example 200-299,401 (HTTP and HTTPS)."
                    + " Redirects are not followed. Default: 200-399.")
    private Optional<String> status = Optional.empty();

    @Option(
            names = "--expect-body",
            paramLabel = "TEXT",
            description = "Text that the first 64 KiB of the response body must contain (HTTP and HTTPS)."
                    + " Default: empty, which accepts any body.")
    private Optional<String> body = Optional.empty();

    @Option(
            names = "--weight-header",
            paramLabel = "NAME",
            description = "Response header in which a member reports its weight, 0..1000 (HTTP and HTTPS)."
                    + " 0 drains the member. Default: empty, which reads no weight.")
    private Optional<String> weightHeader = Optional.empty();

    /**
     * Applies the specified options and leaves the other fields unchanged.
     *
     * @throws CommandFailure if the method is unknown or a header has no colon
     */
    void applyTo(HealthMonitor.Builder monitor) {
        path.ifPresent(monitor::setPath);
        method.ifPresent(value -> monitor.setMethod(EnumNames.parse(HttpMethod.values(), value, "--method")));
        headers.forEach(header -> applyTo(monitor, header));
        status.ifPresent(monitor::setExpectStatus);
        body.ifPresent(monitor::setExpectBody);
        weightHeader.ifPresent(monitor::setWeightHeader);
    }

    private static void applyTo(HealthMonitor.Builder monitor, String header) {
        int colon = header.indexOf(':');
        if (colon <= 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--header: '%s' is not NAME:VALUE, for example 'Host: shop.example.com'".formatted(header));
        }
        String name = header.substring(0, colon).strip();
        String value = header.substring(colon + 1).strip();
        List<String> existing = monitor.getHeadersMap().keySet().stream()
                .filter(name::equalsIgnoreCase)
                .toList();
        existing.forEach(monitor::removeHeaders);
        if (!value.isEmpty()) {
            monitor.putHeaders(name, value);
        }
    }
}
