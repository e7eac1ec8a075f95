package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetMemberMacRequest;
import io.quorumlb.proto.v1.SetMemberMacResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Sets or clears a member's static MAC address. */
@Command(
        description = "Set or clear a member's static MAC address. A static address overrides ARP/ND.",
        footer = {
            "# Set a static address",
            "lbctl member set-mac web/be1 02:00:0a:14:00:02",
            "# Return to ARP/ND",
            "lbctl member set-mac web/be1 none"
        })
public final class MemberSetMac implements WriteCommand {
    private static final String NONE = "none";

    @Mixin
    private final MemberWriteOptions member = new MemberWriteOptions();

    @Parameters(
            index = "1",
            paramLabel = "MAC",
            description = "MAC address, for example 02:00:0a:14:00:02, or '" + NONE + "' to use ARP/ND again.")
    private String mac = "";

    @Override
    public ExitCode run(Session session) {
        boolean dynamic = mac.equals(NONE);
        var request = SetMemberMacRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .setMac(dynamic ? "" : mac)
                .build();
        return member.write(
                session,
                WaitLevel.COMMITTED,
                stub -> stub.setMemberMac(request),
                SetMemberMacResponse::getRevision,
                dynamic
                        ? member.path() + " now resolves its MAC address by ARP/ND"
                        : "%s has MAC address %s".formatted(member.path(), mac));
    }
}
