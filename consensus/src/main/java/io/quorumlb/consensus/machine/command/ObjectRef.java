package io.quorumlb.consensus.machine.command;

import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.model.ObjectKind;

/**
 * A reference to the object that an edit targets.
 *
 * @param name the object's name; for a member, qualified by its pool: {@code web/be1}
 */
public record ObjectRef(ObjectKind kind, String name) {
    public static ObjectRef of(Command.Edit edit) {
        return switch (edit) {
            case Command.CreateSegment(var segment) -> segment(segment.name());
            case Command.SetSegmentGateways(var segment) -> segment(segment.name());
            case Command.DeleteSegment(String name) -> segment(name);
            case Command.CreatePool(var pool) -> pool(pool.name());
            case Command.UpdatePool(String name, var _) -> pool(name);
            case Command.PreparePoolUpgrade(String name, var _, int _) -> pool(name);
            case Command.CancelPoolUpgrade(String name) -> pool(name);
            case Command.DeletePool(String name) -> pool(name);
            case Command.CreateMember(String pool, String _, var member) -> member(pool, member.name());
            case Command.UpdateMember(String pool, String member, var _) -> member(pool, member);
            case Command.DeleteMember(String pool, String member, var _) -> member(pool, member);
            case Command.CreateListener(String _, var listener) -> listener(listener.name());
            case Command.SetListener(String _, var listener) -> listener(listener.name());
            case Command.SetWhenEmpty(String name, var _) -> listener(name);
            case Command.DeleteListener(String name) -> listener(name);
            case Command.CreateLoadBalancer(var loadBalancer) -> loadBalancer(loadBalancer.name());
            case Command.SetLoadBalancer(String name, var _, var _, var _) -> loadBalancer(name);
            case Command.DeleteLoadBalancer(String name) -> loadBalancer(name);
            case Command.CreatePrefixList(var list) -> prefixList(list.name());
            case Command.UpdatePrefixList update -> prefixList(update.name());
            case Command.DeletePrefixList(String name) -> prefixList(name);
            case Command.SetLabels(var kind, String name, var _) -> new ObjectRef(kind, name);
        };
    }

    public static ObjectRef segment(String name) {
        return new ObjectRef(ObjectKind.SEGMENT, name);
    }

    public static ObjectRef pool(String name) {
        return new ObjectRef(ObjectKind.POOL, name);
    }

    public static ObjectRef member(String pool, String name) {
        return new ObjectRef(ObjectKind.MEMBER, pool + "/" + name);
    }

    public static ObjectRef listener(String name) {
        return new ObjectRef(ObjectKind.LISTENER, name);
    }

    public static ObjectRef loadBalancer(String name) {
        return new ObjectRef(ObjectKind.LOAD_BALANCER, name);
    }

    public static ObjectRef prefixList(String name) {
        return new ObjectRef(ObjectKind.PREFIX_LIST, name);
    }

    /** Returns the name without a member's pool. */
    public String simpleName() {
        return kind == ObjectKind.MEMBER ? name.substring(name.indexOf('/') + 1) : name;
    }

    /** Returns the reference for a message, for example {@code member 'be1' in pool 'web'}. */
    public String describe() {
        String described = "%s '%s'".formatted(kind.displayName(), simpleName());
        return kind == ObjectKind.MEMBER && !pool().isEmpty()
                ? "%s in pool '%s'".formatted(described, pool())
                : described;
    }

    /** Returns a member's pool name. */
    public String pool() {
        return name.substring(0, Math.max(0, name.indexOf('/')));
    }

    /** Returns the rejection with this object in its field path and message: {@code members[web/be1].address}. */
    public Rejected qualify(Rejected rejection) {
        String field = rejection.field().substring(rejection.field().indexOf('.') + 1);
        return new Rejected(
                rejection.cause(),
                "%s.%s".formatted(this, field),
                "%s: %s".formatted(this, rejection.message()),
                rejection.detail());
    }

    /** Returns the reference as a path, for example {@code members[web/be1]}. */
    @Override
    public String toString() {
        return "%s[%s]".formatted(kind.plural(), name);
    }
}
