package io.quorumlb.node.wire;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.NeighbourView;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ListNeighboursResponse;
import io.quorumlb.proto.v1.Neighbour;
import io.quorumlb.proto.v1.NeighbourSource;
import io.quorumlb.proto.v1.NeighbourState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds the response to ListNeighbours: the MAC addresses that the responding node forwards to. */
public final class NeighbourListing {
    private static final WireEnum<NeighbourView.Source, NeighbourSource> SOURCE = WireEnum.withOmitted(
            NeighbourView.Source.class, NeighbourSource.class, NeighbourView.Source.NOBODY, "a neighbour source");

    private static final WireEnum<NeighbourView.State, NeighbourState> STATE =
            WireEnum.of(NeighbourView.State.class, NeighbourState.class, "a neighbour state");

    private NeighbourListing() {}

    /** Returns this node's neighbours. */
    public static ListNeighboursResponse of(NodeState state, MonotonicTime now) {
        SortedMap<IpAddress, List<String>> members = membersByAddress(state);
        var response = ListNeighboursResponse.newBuilder()
                .setAnsweredBy(state.settings().self().value());
        state.neighbours(now)
                .forEach(view -> response.addNeighbours(toWire(view)
                        .addAllMembers(members.getOrDefault(view.key().address(), List.of()))));
        return response.build();
    }

    private static SortedMap<IpAddress, List<String>> membersByAddress(NodeState state) {
        Model model = state.cluster().model();
        SortedMap<IpAddress, List<String>> members = new TreeMap<>();
        for (Member member : model.members().values()) {
            if (!member.retired() && !model.isPortPool(member.poolId())) {
                members.computeIfAbsent(model.nextHop(member, state.settings().nextHops()), _ -> new ArrayList<>())
                        .add(name(model, member));
            }
        }
        return members;
    }

    private static String name(Model model, Member member) {
        return model.pools().find(member.poolId()).map(Pool::name).orElse("") + "/" + member.name();
    }

    private static Neighbour.Builder toWire(NeighbourView view) {
        var message = Neighbour.newBuilder()
                .setInterface(view.key().interfaceName())
                .setAddress(view.key().address().toString())
                .setMac(view.mac().map(MacAddress::toString).orElse(""))
                .setSource(SOURCE.toWire(view.source()))
                .setState(STATE.toWire(view.state()))
                .setOtherMac(view.other().map(MacAddress::toString).orElse(""))
                .setSinceMillis(ObservationCodec.millis(view.since()));
        view.confirmed().ifPresent(age -> message.setConfirmedMillis(ObservationCodec.millis(age)));
        return message;
    }
}
