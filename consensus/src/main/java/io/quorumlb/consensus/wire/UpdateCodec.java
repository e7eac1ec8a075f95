package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.net.MacAddress;
import io.quorumlb.proto.v1.LogEntry;
import io.quorumlb.proto.v1.MemberName;

/**
 * Converts pool and member updates to log entries and back.
 *
 * <p>Releases 0.1 and 0.2 have one entry type per field. An update of one such field is still written that way, so
 * that it is valid at every feature level. That set is closed: new fields use only {@code update_pool} and {@code
 * update_member}.
 */
final class UpdateCodec {
    private UpdateCodec() {}

    static LogEntry.Builder toWire(Command.UpdatePool update) {
        LogEntry.Builder entry = LogEntry.newBuilder();
        if (update.patch().assignments().size() == 1) {
            writeSingleField(update.pool(), update.patch(), entry);
        }
        if (entry.getCommandCase() == LogEntry.CommandCase.COMMAND_NOT_SET) {
            var message = entry.getUpdatePoolBuilder().setName(update.pool());
            message.setUpdateMask(PoolCodec.FIELDS.encodePatch(update.patch(), message.getValuesBuilder()));
        }
        return entry;
    }

    static LogEntry.Builder toWire(Command.UpdateMember update) {
        LogEntry.Builder entry = LogEntry.newBuilder();
        MemberName name = EntryCodec.name(update.pool(), update.member());
        if (update.patch().assignments().size() == 1) {
            writeSingleField(name, update.patch(), entry);
        }
        if (entry.getCommandCase() == LogEntry.CommandCase.COMMAND_NOT_SET) {
            var message = entry.getUpdateMemberBuilder().setMember(name);
            message.setUpdateMask(MemberCodec.FIELDS.encodePatch(update.patch(), message.getValuesBuilder()));
        }
        return entry;
    }

    private static void writeSingleField(String pool, Patch<Pool> patch, LogEntry.Builder entry) {
        patch.get(PoolFields.MONITOR)
                .map(MonitorCodec::toWire)
                .ifPresent(monitor ->
                        entry.getSetPoolMonitorBuilder().setPool(pool).setMonitor(monitor));
        patch.get(PoolFields.GUARDS)
                .map(GuardCodec::toWire)
                .ifPresent(
                        guards -> entry.getSetPoolGuardsBuilder().setPool(pool).setGuards(guards));
        patch.get(PoolFields.MIN_ELIGIBLE)
                .ifPresent(
                        count -> entry.getSetMinEligibleBuilder().setPool(pool).setMinEligible(count));
        patch.get(PoolFields.FOLLOW).ifPresent(follow -> {
            var message = entry.getSetPoolFollowBuilder().setPool(pool);
            follow.ifPresent(source -> message.setFollow(source.name()).setPort(source.port()));
        });
    }

    private static void writeSingleField(MemberName name, Patch<Member> patch, LogEntry.Builder entry) {
        patch.get(MemberFields.WEIGHT)
                .ifPresent(weight ->
                        entry.getSetMemberWeightBuilder().setMember(name).setWeight(weight));
        patch.get(MemberFields.CEILING)
                .ifPresent(ceiling ->
                        entry.getSetMemberCeilingBuilder().setMember(name).setCeiling(ceiling));
        patch.get(MemberFields.ADMIN)
                .map(WireEnums.ADMIN_STATE::toWire)
                .ifPresent(admin ->
                        entry.getSetMemberAdminBuilder().setMember(name).setAdmin(admin));
        patch.get(MemberFields.STATIC_MAC)
                .map(mac -> mac.map(MacAddress::toString).orElse(""))
                .ifPresent(mac -> entry.getSetMemberMacBuilder().setMember(name).setMac(mac));
    }

    /** Returns the update of an entry that sets pool or member fields. */
    static Command fromWire(LogEntry entry) {
        return switch (entry.getCommandCase()) {
            case UPDATE_POOL -> {
                var update = entry.getUpdatePool();
                yield new Command.UpdatePool(
                        update.getName(), PoolCodec.patch(update.getValues(), update.getUpdateMask()));
            }
            case UPDATE_MEMBER -> {
                var update = entry.getUpdateMember();
                yield member(update.getMember(), MemberCodec.patch(update.getValues(), update.getUpdateMask()));
            }
            case SET_POOL_MONITOR -> {
                var set = entry.getSetPoolMonitor();
                yield Command.setPoolMonitor(set.getPool(), MonitorCodec.fromWire(set.getMonitor()));
            }
            case SET_POOL_GUARDS -> {
                var set = entry.getSetPoolGuards();
                yield Command.setPoolGuards(set.getPool(), GuardCodec.fromWire(set.getGuards(), PoolGuards.DEFAULT));
            }
            case SET_MIN_ELIGIBLE -> {
                var set = entry.getSetMinEligible();
                yield Command.setMinEligible(set.getPool(), set.getMinEligible());
            }
            case SET_POOL_FOLLOW -> {
                var set = entry.getSetPoolFollow();
                yield Command.setPoolFollow(set.getPool(), PoolCodec.follow(set.getFollow(), set.getPort()));
            }
            case SET_MEMBER_WEIGHT -> {
                var set = entry.getSetMemberWeight();
                yield member(set.getMember(), MemberFields.WEIGHT.to(set.getWeight()));
            }
            case SET_MEMBER_CEILING -> {
                var set = entry.getSetMemberCeiling();
                yield member(set.getMember(), MemberFields.CEILING.to(set.getCeiling()));
            }
            case SET_MEMBER_ADMIN -> {
                var set = entry.getSetMemberAdmin();
                var admin = WireEnums.ADMIN_STATE.fromWire("set_member_admin.admin", set.getAdmin());
                yield member(set.getMember(), MemberFields.ADMIN.to(admin));
            }
            case SET_MEMBER_MAC -> {
                var set = entry.getSetMemberMac();
                yield member(set.getMember(), MemberFields.STATIC_MAC.to(ModelCodec.staticMac("mac", set.getMac())));
            }
            default -> throw new IllegalStateException(entry.getCommandCase() + " is not an update");
        };
    }

    private static Command member(MemberName name, Patch<Member> patch) {
        return new Command.UpdateMember(name.getPool(), name.getMember(), patch);
    }
}
