package io.quorumlb.verify.cluster;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The lab's pools. Each has the same four members with weight 1, and its own port and VIP. */
enum LabPool {
    /** Uses algorithm 1. */
    WEB(1, "web", HashAlgoVersion.V1, "10.99.0.10", 8080, 1),
    /** Uses algorithm 2. */
    WEB2(2, "web2", HashAlgoVersion.V2, "10.99.0.11", 8081, 5),
    /** Uses algorithm 2, over IPv6. */
    WEB6(3, "web6", HashAlgoVersion.V2, "fd00:99::10", 8080, 9);

    static final int SLOTS = 1024;
    static final int VIP_PORT = 80;
    private static final List<String> ADDRESSES = List.of("10.20.0.2", "10.30.0.2", "10.20.0.3", "10.30.0.3");
    private static final List<String> ADDRESSES6 = List.of("fd00:20::2", "fd00:30::2", "fd00:20::3", "fd00:30::3");

    private final int id;
    private final String poolName;
    private final HashAlgoVersion version;
    private final String vip;
    private final int memberPort;
    private final int firstMember;

    LabPool(int id, String poolName, HashAlgoVersion version, String vip, int memberPort, int firstMember) {
        this.id = id;
        this.poolName = poolName;
        this.version = version;
        this.vip = vip;
        this.memberPort = memberPort;
        this.firstMember = firstMember;
    }

    int id() {
        return id;
    }

    /** Returns whether the ID belongs to one of these pools. Tests create others. */
    static boolean isId(int poolId) {
        return Arrays.stream(values()).anyMatch(pool -> pool.id == poolId);
    }

    String poolName() {
        return poolName;
    }

    HashAlgoVersion version() {
        return version;
    }

    String vip() {
        return vip;
    }

    IpFamily family() {
        return IpAddress.parse(vip).family();
    }

    /** Returns the address:port to which clients connect. */
    String target() {
        return target(VIP_PORT);
    }

    /** Returns another port of the VIP, address:port. */
    String target(int port) {
        return family() == IpFamily.IPV6 ? "[%s]:%d".formatted(vip, port) : "%s:%d".formatted(vip, port);
    }

    /** Returns the client's address in the pool's address family. */
    String client() {
        return family() == IpFamily.IPV6 ? "fd00:40::10" : "10.40.0.10";
    }

    /** Returns the address of a member. */
    IpAddress address(String member) {
        List<String> addresses = family() == IpFamily.IPV6 ? ADDRESSES6 : ADDRESSES;
        return IpAddress.parse(addresses.get(Lab.MEMBERS.indexOf(member)));
    }

    /** Returns the id that the cluster gave the member: ids go up over all pools in the order of creation. */
    int memberId(String member) {
        return firstMember + Lab.MEMBERS.indexOf(member);
    }

    /** Returns the name of the member with the ID, or a placeholder if there is none. */
    String memberName(int memberId) {
        int index = memberId - firstMember;
        return index >= 0 && index < Lab.MEMBERS.size() ? Lab.MEMBERS.get(index) : "no member " + memberId;
    }

    /** Builds the table in which all members except the given ones are eligible. */
    SlotTable tableWithout(List<String> gone) {
        List<TableMember> members = new ArrayList<>();
        for (String member : Lab.MEMBERS) {
            MemberKey key = new MemberKey(address(member), memberPort);
            members.add(new TableMember(memberId(member), key, 1, gone.contains(member) ? 0 : 1));
        }
        return SlotTable.build(PoolDefinition.of(version, id, SLOTS, members));
    }
}
