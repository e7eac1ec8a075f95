package io.quorumlb.node.cli;

import io.quorumlb.disk.DurableFiles;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.setup.Distribution;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes BIRD's configuration for a node on a routed network: the package's example, filled in for this host. */
record BirdConfiguration(Environment environment) {
    private static final Pattern NODE_AS = Pattern.compile("(?m)^define NODE_AS = ([0-9]{1,10});");

    /** The statements of the example that BIRD's own packages install, without white space. */
    private static final String UNEDITED = "logsyslogall;protocoldevice{}protocoldirect{disabled;ipv4;ipv6;}"
            + "protocolkernel{ipv4{exportall;};}protocolkernel{ipv6{exportall;};}protocolstatic{ipv4;}";

    /** Fails if the host has no BIRD. */
    void requireInstalled() throws IOException {
        if (Stream.of("/usr/sbin/bird", "/usr/bin/bird", "/usr/local/sbin/bird")
                .noneMatch(program -> Files.exists(environment.resolve(Path.of(program))))) {
            throw new IOException(
                    "nothing was changed: a node on a routed network needs BIRD: %s and repeat this command"
                            .formatted(Distribution.current().birdInstallation()));
        }
    }

    /**
     * Writes the configuration. If the operator has written one, it stays, and this one goes beside the node's file.
     *
     * @param nodeFile the path of node.yaml
     */
    void write(RoutedUplink uplink, Path nodeFile) throws IOException {
        String text = text(uplink);
        String present = read();
        if (List.of("", UNEDITED, statements(text)).contains(statements(present))
                || present.contains(header(present))) {
            write(file(), text);
            environment
                    .out()
                    .printf(
                            "%s: BGP as AS %d with %s%n",
                            file(), uplink.nodeAs(), uplink.routers().values());
            return;
        }
        Path proposal = nodeFile.toAbsolutePath().resolveSibling("bird.conf");
        write(proposal, text);
        environment
                .out()
                .printf(
                        "warning: %s has your own settings and was not changed; merge %s into it, and run 'birdc configure'%n",
                        file(), proposal);
    }

    /** Returns the AS number in this host's configuration; empty if it defines none. */
    Optional<Long> nodeAs() throws IOException {
        return NODE_AS.matcher(read()).results().findFirst().map(found -> Long.valueOf(found.group(1)));
    }

    /** Rejects an AS number that a repeated command would ignore. */
    void requireAs(Optional<Long> wanted) throws IOException {
        Optional<Long> configured = wanted.isPresent() ? nodeAs() : Optional.empty();
        if (configured.isPresent() && !configured.equals(wanted)) {
            throw new IOException(
                    "nothing was changed: %s %d differs from this node's AS %d; set NODE_AS in %s, run 'birdc configure', and repeat this command"
                            .formatted(RoutedOptions.NODE_AS, wanted.orElseThrow(), configured.get(), file()));
        }
    }

    private Path file() {
        return environment.resolve(Distribution.current().birdFile());
    }

    private String read() throws IOException {
        return Files.exists(file()) ? Files.readString(file(), StandardCharsets.ISO_8859_1) : "";
    }

    private static String statements(String text) {
        return text.replaceAll("#.*|\\s", "");
    }

    /** Writes in place, so that the package's file keeps its owner and mode. */
    private static void write(Path file, String text) throws IOException {
        if (!Files.exists(file)) {
            DurableFiles.createDirectories(file.resolveSibling(""));
            // BIRD reads it again after it has dropped its privileges.
            Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
        }
        Files.writeString(file, text);
        DurableFiles.force(file);
    }

    /** The routers' AS numbers differ from rack to rack, so the sessions accept any but the node's own. */
    private static String text(RoutedUplink uplink) throws IOException {
        String text;
        try (InputStream example = BirdConfiguration.class.getResourceAsStream("bird.conf")) {
            text = new String(Objects.requireNonNull(example).readAllBytes(), StandardCharsets.UTF_8);
        }
        String device = "interface \"%s\"".formatted(uplink.interfaceName());
        text = text.replaceFirst("(?s)# Set the addresses.*?\n\n", "")
                .replaceFirst("define ROUTER_AS .*\n", "")
                .replace("as ROUTER_AS;", "external;")
                .replace("interface \"uplink\"", device);
        IpAddress router6 = uplink.routers().get(IpFamily.IPV6);
        if (router6 != null) {
            text = text.replaceFirst("# For IPv6.*\n", "").replaceAll("(?m)^#(?=define|protocol|  [a-z]|})", "");
            // A host may have automatic addresses too, so the session accepts whichever the router connects to.
            text = text.replace("local NODE6 as", device + ";\n  local as").replaceFirst("define NODE6 .*\n", "");
            text = define(text, "ROUTER6", router6.toString());
        }
        text = define(text, "NODE4", uplink.address().toString());
        text = define(text, "ROUTER4", String.valueOf(uplink.routers().get(IpFamily.IPV4)));
        text = define(text, "NODE_AS", Long.toString(uplink.nodeAs()));
        return header(text) + text;
    }

    /** Returns the header with the checksum by which a later init or join detects an unedited file. */
    private static String header(String text) {
        return "# lbnode wrote this file (%08x). Once you edit it, lbnode leaves it alone.\n"
                .formatted(statements(text).hashCode());
    }

    private static String define(String text, String name, String value) {
        return text.replaceFirst("(?m)^(define %s = ).*".formatted(name), "$1" + value + ";");
    }
}
