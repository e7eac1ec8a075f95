package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.LoadBalancer.State;
import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.SetLoadBalancer;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Converts load balancers. Decoding throws IllegalArgumentException, naming the field and its value. */
public final class LoadBalancerCodec {
    private LoadBalancerCodec() {}

    /** Returns the load balancer as a message. */
    public static io.quorumlb.proto.v1.LoadBalancer toWire(LoadBalancer loadBalancer) {
        var message = io.quorumlb.proto.v1.LoadBalancer.newBuilder()
                .setId(loadBalancer.id())
                .setName(loadBalancer.name())
                .setState(WireEnums.LOAD_BALANCER_STATE.toWire(loadBalancer.state()))
                .setDescription(loadBalancer.description())
                .putAllLabels(loadBalancer.meta().labels().values())
                .setRevision(loadBalancer.meta().revision());
        if (!loadBalancer.overflow().equals(Overflow.NONE)) {
            message.setOverflow(TunnelCodec.toWire(loadBalancer.overflow()));
        }
        for (IpAddress vip : loadBalancer.vips()) {
            switch (vip.family()) {
                case IPV4 -> message.setVip(vip.toString());
                case IPV6 -> message.setVip6(vip.toString());
            }
        }
        return message.build();
    }

    /** Returns the load balancer of a message. An unspecified state means enabled. */
    public static LoadBalancer fromWire(io.quorumlb.proto.v1.LoadBalancer message) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        vip("load_balancer.vip", message.getVip(), IpFamily.IPV4).ifPresent(vips::add);
        vip("load_balancer.vip6", message.getVip6(), IpFamily.IPV6).ifPresent(vips::add);
        return new LoadBalancer(
                WireField.number("load_balancer.id", message.getId()),
                message.getName(),
                vips,
                state("load_balancer.state", message.getState()).orElse(State.ENABLED),
                message.getDescription(),
                TunnelCodec.fromWire(message.getOverflow()),
                ModelCodec.meta("load_balancer", message.getLabelsMap(), message.getRevision()));
    }

    private static Optional<IpAddress> vip(String field, String text, IpFamily family) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        IpAddress vip = WireField.parse(field, text, IpAddress::parse);
        if (vip.family() != family) {
            throw new InvalidFieldException(
                    field,
                    "%s: %s is %s, %s expected"
                            .formatted(field, vip, vip.family().label(), family.label()));
        }
        return Optional.of(vip);
    }

    /** Returns the state of a wire value; empty if it is unspecified. */
    public static Optional<State> state(String field, LoadBalancerState state) {
        return state == LoadBalancerState.LOAD_BALANCER_STATE_UNSPECIFIED
                ? Optional.empty()
                : Optional.of(WireEnums.LOAD_BALANCER_STATE.fromWire(field, state));
    }

    static SetLoadBalancer toWire(Command.SetLoadBalancer set) {
        var message = SetLoadBalancer.newBuilder().setName(set.name());
        set.service().ifPresent(service -> message.setState(WireEnums.LOAD_BALANCER_STATE.toWire(service)));
        set.description().ifPresent(message::setDescription);
        set.overflow().map(TunnelCodec::toWire).ifPresent(message::setOverflow);
        return message.build();
    }

    static Command.SetLoadBalancer fromWire(SetLoadBalancer message) {
        return new Command.SetLoadBalancer(
                message.getName(),
                state("set_load_balancer.state", message.getState()),
                message.hasDescription() ? Optional.of(message.getDescription()) : Optional.empty(),
                message.hasOverflow() ? Optional.of(TunnelCodec.fromWire(message.getOverflow())) : Optional.empty());
    }
}
