package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.monitor.DnsQuestion;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeAddress;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.consensus.monitor.StatusCodes;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Seeded probe settings that the first release did not support. */
final class RandomChecks {
    private RandomChecks() {}

    static MonitorCheck next(RandomGenerator random) {
        return switch (random.nextInt(4)) {
            case 0 -> http(random, Optional.empty());
            case 1 -> http(random, Optional.of(tls(random)));
            case 2 -> new MonitorCheck.Tls(tls(random));
            default ->
                new MonitorCheck.Grpc(
                        "shop.Cart" + random.nextInt(3),
                        random.nextBoolean() ? Optional.of(tls(random)) : Optional.empty());
        };
    }

    /** Gives some monitors a check of feature level 2, chosen by their random interval. */
    static HealthMonitor varied(HealthMonitor monitor) {
        long number = monitor.interval().toMillis();
        List<ProbeStep> steps =
                List.of(ProbeStep.parse("send PING \\xff\\\\\\r\\n"), ProbeStep.parse("expect +" + number));
        MonitorCheck check = switch ((int) (number % 24)) {
            case 0 -> new MonitorCheck.Dialogue(steps, Optional.empty());
            case 1 -> new MonitorCheck.Dialogue(steps, Optional.of(new ProbeTls(new Trust.SystemCas(), "", "redis")));
            case 2 -> new MonitorCheck.Dns(new DnsQuestion("www.example.com", "AAAA"), "2001:db8::1");
            case 3 -> new MonitorCheck.Dns(new DnsQuestion(".", "NS"), "");
            case 4 -> new MonitorCheck.Icmp();
            case 5 -> new MonitorCheck.None();
            default -> monitor.check();
        };
        return monitor.port().isPresent() || monitor.address() == ProbeAddress.VIP
                ? monitor
                : new HealthMonitor(
                        check,
                        monitor.port(),
                        monitor.interval(),
                        monitor.timeout(),
                        monitor.rise(),
                        monitor.fall(),
                        monitor.fastInterval(),
                        monitor.address());
    }

    private static MonitorCheck http(RandomGenerator random, Optional<ProbeTls> tls) {
        HttpMethod method = List.of(HttpMethod.values()).get(random.nextInt(HttpMethod.values().length));
        var headers = new TreeMap<String, String>();
        for (int count = random.nextInt(3); count > 0; count--) {
            headers.put("X-Header-" + count, "value " + random.nextInt(9));
        }
        int first = random.nextInt(200, 600);
        return new MonitorCheck.Http(
                new HttpProbeRequest(method, "/health/" + random.nextInt(9), new HttpHeaders(headers)),
                new ExpectedHttpResponse(
                        StatusCodes.parse("204,%d-%d".formatted(first, random.nextInt(first, 600))),
                        method == HttpMethod.HEAD ? "" : "ready " + random.nextInt(9),
                        first % 3 == 0 ? "X-Weight" : ""),
                tls);
    }

    private static ProbeTls tls(RandomGenerator random) {
        String name = random.nextBoolean() ? "" : "web-%d.example.com".formatted(random.nextInt(9));
        return new ProbeTls(
                switch (random.nextInt(3)) {
                    case 0 -> new Trust.SystemCas();
                    case 1 -> new Trust.CustomCa(authority(random));
                    default -> new Trust.AnyCertificate();
                },
                name,
                name.startsWith("web-1") || name.startsWith("web-2") ? "probe" : "");
    }

    /** Looks like certificates to all that does not verify them. */
    private static CaCertificates authority(RandomGenerator random) {
        byte[] bytes = new byte[random.nextInt(2, 200)];
        random.nextBytes(bytes);
        bytes[0] = 0x30;
        return new CaCertificates("-----BEGIN CERTIFICATE-----%s-----END CERTIFICATE-----"
                .formatted(Base64.getEncoder().encodeToString(bytes)));
    }
}
