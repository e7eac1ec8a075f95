package io.quorumlb.consensus.wire;

import com.google.protobuf.FieldMask;
import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.wire.FieldBindings.Binding;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.MacAddress;
import io.quorumlb.proto.v1.MemberOrBuilder;
import java.util.List;
import java.util.Optional;

/** Converts members and member updates. Errors are reported as in {@link ModelCodec}. */
public final class MemberCodec {
    static final FieldBindings<Member, MemberOrBuilder, io.quorumlb.proto.v1.Member.Builder> FIELDS =
            new FieldBindings<>(
                    MemberFields.ALL,
                    List.of(
                            new Binding<>(
                                    MemberFields.WEIGHT,
                                    MemberCodec::weight,
                                    io.quorumlb.proto.v1.Member.Builder::setWeight),
                            new Binding<>(MemberFields.CEILING, MemberCodec::ceiling, MemberCodec::setCeiling),
                            new Binding<>(
                                    MemberFields.ADMIN,
                                    MemberCodec::admin,
                                    (message, admin) -> message.setAdmin(WireEnums.ADMIN_STATE.toWire(admin))),
                            new Binding<>(
                                    MemberFields.STATIC_MAC,
                                    message -> ModelCodec.staticMac("member.static_mac", message.getStaticMac()),
                                    (message, mac) ->
                                            mac.map(MacAddress::toString).ifPresent(message::setStaticMac)),
                            new Binding<>(
                                    MemberFields.MAX_CONNECTIONS,
                                    message -> WireField.number("member.max_connections", message.getMaxConnections()),
                                    io.quorumlb.proto.v1.Member.Builder::setMaxConnections),
                            new Binding<>(
                                    MemberFields.PRIORITY,
                                    message -> WireField.number("member.priority", message.getPriority()),
                                    io.quorumlb.proto.v1.Member.Builder::setPriority),
                            new Binding<>(
                                    MemberFields.LABELS,
                                    message -> ModelCodec.labels("member.labels", message.getLabelsMap()),
                                    (message, labels) -> message.putAllLabels(labels.values()))));

    private MemberCodec() {}

    static io.quorumlb.proto.v1.Member toWire(Member member, String pool, String segment) {
        var message = io.quorumlb.proto.v1.Member.newBuilder()
                .setId(member.id())
                .setName(member.name())
                .setPool(pool)
                .setSegment(segment)
                .setAddress(member.key().toString())
                .setRevision(member.meta().revision());
        FIELDS.encode(member, message);
        member.discovery().map(DiscoveryCodec::toWire).ifPresent(message::setDiscovery);
        return message.build();
    }

    static Member fromWire(MemberOrBuilder message, int poolId, int segmentId) {
        var member = new Member(
                WireField.number("member.id", message.getId()),
                poolId,
                segmentId,
                message.getName(),
                WireField.parse("member.address", message.getAddress(), MemberKey::parse),
                weight(message),
                AdminState.ENABLED);
        if (message.hasDiscovery()) {
            member = member.withDiscovery(Optional.of(DiscoveryCodec.fromWire(message.getDiscovery())));
        }
        long revision = WireField.number("member.revision", message.getRevision());
        return FIELDS.decode(member.withMeta(ObjectMeta.NONE.withRevision(revision)), message);
    }

    /**
     * Returns the patch that sets the masked fields to their values in the message. The mask must name whole fields.
     */
    public static Patch<Member> patch(MemberOrBuilder message, FieldMask mask) {
        return FIELDS.decodePatch(message, mask);
    }

    /** An absent weight means 0, because versions without field presence wrote 0 that way. */
    private static int weight(MemberOrBuilder message) {
        return WireField.number("member.weight", message.getWeight());
    }

    /** An absent ceiling means the full weight. */
    private static int ceiling(MemberOrBuilder message) {
        return message.hasCeiling() ? WireField.number("member.ceiling", message.getCeiling()) : weight(message);
    }

    private static void setCeiling(io.quorumlb.proto.v1.Member.Builder message, int ceiling) {
        if (!message.hasWeight() || ceiling != message.getWeight()) {
            message.setCeiling(ceiling);
        }
    }

    private static AdminState admin(MemberOrBuilder message) {
        return message.getAdmin() == io.quorumlb.proto.v1.AdminState.ADMIN_STATE_UNSPECIFIED
                ? AdminState.ENABLED
                : WireEnums.ADMIN_STATE.fromWire("member.admin", message.getAdmin());
    }
}
