package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.TunnelOptions;
import io.quorumlb.proto.v1.LoadBalancer;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The overflow that a load balancer accepts. Omitted options leave their fields unchanged. */
final class OverflowOptions {
    @Option(
            names = "--overflow-from",
            paramLabel = "NETWORK,...",
            description =
                    "Accept the VIPs' traffic through a tunnel from these IPv4 addresses or networks, the gateway addresses of another cluster. An empty value accepts none.")
    private Optional<String> senders = Optional.empty();

    @Option(
            names = "--overflow-type",
            paramLabel = TunnelOptions.TYPES,
            description = "Encapsulation that the other cluster uses. Default: vxlan.")
    private Optional<String> type = Optional.empty();

    @Option(
            names = "--overflow-only",
            arity = "0..1",
            paramLabel = "true|false",
            description = "Do not announce the VIPs, because they belong to the other cluster.")
    private Optional<Boolean> only = Optional.empty();

    void applyTo(LoadBalancer.Builder loadBalancer) {
        senders.ifPresent(list -> loadBalancer
                .getOverflowBuilder()
                .clearSenders()
                .addAllSenders(Stream.of(list.split(",", -1))
                        .map(String::strip)
                        .filter(sender -> !sender.isEmpty())
                        .toList()));
        type.ifPresent(
                text -> loadBalancer.getOverflowBuilder().setType(TunnelOptions.parseType(text, "--overflow-type")));
        only.ifPresent(value -> loadBalancer.getOverflowBuilder().setOnly(value));
    }
}
