package io.quorumlb.storm.check;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.Segment;
import java.util.Locale;

/** An object's identity. The name of a member is {@code pool/member}. */
record ObjectKey(ObjectKind kind, String name) {
    static ObjectKey of(Message object) {
        return switch (object) {
            case Member member -> member(member.getPool(), member.getName());
            case Pool pool -> pool(pool.getName());
            case Listener listener -> new ObjectKey(ObjectKind.OBJECT_KIND_LISTENER, listener.getName());
            case Segment segment -> new ObjectKey(ObjectKind.OBJECT_KIND_SEGMENT, segment.getName());
            case PrefixList list -> new ObjectKey(ObjectKind.OBJECT_KIND_PREFIX_LIST, list.getName());
            default -> new ObjectKey(ObjectKind.OBJECT_KIND_LOAD_BALANCER, Fields.text(object, "name"));
        };
    }

    static ObjectKey member(String pool, String member) {
        return new ObjectKey(ObjectKind.OBJECT_KIND_MEMBER, pool + "/" + member);
    }

    static ObjectKey pool(String pool) {
        return new ObjectKey(ObjectKind.OBJECT_KIND_POOL, pool);
    }

    @Override
    public String toString() {
        return kind.name().replace("OBJECT_KIND_", "").replace('_', ' ').toLowerCase(Locale.ROOT) + " " + name;
    }
}
