package io.quorumlb.consensus.field;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.net.MacAddress;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a {@link Member} that clients can update in place. Field masks, the manifest diff, undo, linked pools
 * and the codec all follow {@link #ALL}.
 */
public final class MemberFields {
    /** Setting the weight also resets the ceiling to it. */
    public static final ObjectField<Member, Integer> WEIGHT =
            new ObjectField<>("weight", "weight", Member::weight, Member::withWeight);

    public static final ObjectField<Member, Integer> CEILING =
            new ObjectField<>("ceiling", "ceiling", Member::ceiling, Member::withCeiling);
    public static final ObjectField<Member, AdminState> ADMIN =
            new ObjectField<>("admin", "administrative state", Member::admin, Member::withAdmin);
    public static final ObjectField<Member, Optional<MacAddress>> STATIC_MAC =
            new ObjectField<>("static_mac", "MAC address", Member::staticMac, Member::withStaticMac);
    public static final ObjectField<Member, Integer> MAX_CONNECTIONS = new ObjectField<>(
            "max_connections", "connection limit", Member::maxConnections, Member::withMaxConnections);

    public static final ObjectField<Member, Integer> PRIORITY =
            new ObjectField<>("priority", "priority", Member::priority, Member::withPriority);

    public static final ObjectField<Member, Labels> LABELS = new ObjectField<>(
            "labels",
            "labels",
            member -> member.meta().labels(),
            (member, labels) -> member.withMeta(member.meta().withLabels(labels)));

    /** All fields, in the order in which an update applies them. The ceiling must follow the weight. */
    public static final List<ObjectField<Member, ?>> ALL =
            List.of(WEIGHT, CEILING, ADMIN, STATIC_MAC, MAX_CONNECTIONS, PRIORITY, LABELS);

    private MemberFields() {}
}
