package io.quorumlb.linux.redirect;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import io.quorumlb.linux.network.NetworkDevice;
import io.quorumlb.linux.redirect.U32Filter.Chain;
import io.quorumlb.linux.redirect.U32Filter.Hook;
import io.quorumlb.linux.redirect.U32Filter.Jump;
import io.quorumlb.linux.redirect.U32Filter.Match;
import io.quorumlb.linux.redirect.U32Filter.Mirred;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads and changes the clsact qdisc and the u32 filters of one interface (linux/pkt_cls.h). Every filter that it adds
 * carries the class ID {@code 716c:6c62}, by which it tells its own filters from those of other programs.
 */
record TrafficControl(NetworkDevice device) {
    private static final int OWNER = 0x716c_6c62;

    private static final int EINVAL = 22;
    private static final int RTM_NEWQDISC = 36;
    private static final int RTM_GETQDISC = 38;
    private static final int RTM_NEWTFILTER = 44;
    private static final int RTM_DELTFILTER = 45;
    private static final int RTM_GETTFILTER = 46;
    private static final int TCMSG_BYTES = 20;
    private static final int TC_H_CLSACT = 0xffff_fff1;
    private static final int CLSACT_HANDLE = 0xffff_0000;
    private static final int TCA_KIND = 1;
    private static final int TCA_OPTIONS = 2;
    private static final int TCA_CHAIN = 11;
    private static final int TCA_U32_CLASSID = 1;
    private static final int TCA_U32_HASH = 2;
    private static final int TCA_U32_LINK = 3;
    private static final int TCA_U32_DIVISOR = 4;
    private static final int TCA_U32_SEL = 5;
    private static final int TCA_U32_ACT = 7;
    private static final int TCA_U32_INDEV = 8;
    private static final int TCA_U32_FLAGS = 11;
    private static final int TCA_CLS_FLAGS_SKIP_HW = 1;
    private static final int TC_U32_TERMINAL = 1;
    private static final int SELECTOR_BYTES = 16;
    private static final int KEY_BYTES = 16;
    private static final int NODE_MASK = 0xfff;
    /** The kernel numbers root tables from here. */
    private static final int ROOT_TABLE_MIN = 0x800;

    private static final int TCA_ACT_KIND = 1;
    private static final int TCA_ACT_OPTIONS = 2;
    private static final int TCA_MIRRED_PARMS = 2;
    private static final int MIRRED_BYTES = 28;
    private static final int TC_ACT_UNSPEC = -1;
    private static final int TC_ACT_STOLEN = 4;
    private static final int TCA_EGRESS_REDIR = 1;
    private static final int TCA_EGRESS_MIRROR = 2;
    private static final int TCA_INGRESS_REDIR = 3;
    private static final int TCA_INGRESS_MIRROR = 4;

    /** One of our filters in the kernel, with the handle that deletes it. */
    record Installed(U32Filter filter, int handle) {}

    /**
     * The filters of an interface.
     *
     * @param guards the chains that hold a {@link VlanGuard}
     * @param foreign the chains that hold a filter of another program, once per filter
     */
    record Filters(List<Installed> own, List<Chain> guards, List<Chain> foreign) {}

    /** Returns the kind of the qdisc at the ingress hook, {@code clsact} or {@code ingress}; empty if there is none. */
    Optional<String> qdisc() throws LinuxException {
        NetlinkBatch request = request(RTM_GETQDISC, NetlinkBatch.NLM_F_DUMP, 0, 0, 0);
        return NetlinkDump.read("listing qdiscs", request).stream()
                .filter(message -> field(message, 1) == device.index() && field(message, 3) == TC_H_CLSACT)
                .map(message -> NetlinkAttributes.of(message, TCMSG_BYTES).text(TCA_KIND))
                .findFirst();
    }

    void addClsact() throws LinuxException {
        create(RTM_NEWQDISC, CLSACT_HANDLE, TC_H_CLSACT, 0)
                .attribute(TCA_KIND, "clsact")
                .executeUnless(Errno.EEXIST, "adding the clsact qdisc to " + device.name());
    }

    /** Reads the filters of both hooks. */
    Filters filters() throws LinuxException {
        List<Installed> own = new ArrayList<>();
        List<Chain> guards = new ArrayList<>();
        List<Chain> foreign = new ArrayList<>();
        for (Hook hook : Hook.values()) {
            Filters found = parse(hook, dump(hook));
            own.addAll(found.own());
            guards.addAll(found.guards());
            foreign.addAll(found.foreign());
        }
        return new Filters(own, guards, foreign);
    }

    private List<MemorySegment> dump(Hook hook) throws LinuxException {
        return NetlinkDump.read(
                "listing the tc filters of " + device.name(),
                request(RTM_GETTFILTER, NetlinkBatch.NLM_F_DUMP, 0, parent(hook), 0));
    }

    /** Parses the kernel's list of the filters of one hook. */
    static Filters parse(Hook hook, List<MemorySegment> messages) {
        List<Installed> own = new ArrayList<>();
        List<Chain> guards = new ArrayList<>();
        List<Chain> foreign = new ArrayList<>();
        for (MemorySegment message : messages) {
            var attributes = NetlinkAttributes.of(message, TCMSG_BYTES);
            int handle = field(message, 2);
            int info = field(message, 4);
            boolean u32 = attributes.text(TCA_KIND).equals("u32");
            // The dump also lists each classifier instance and each hash table.
            if (handle == 0 || (u32 && (handle & NODE_MASK) == 0) || attributes.number(TCA_CHAIN) != 0) {
                continue;
            }
            var chain = new Chain(hook, info >>> Short.SIZE, Short.toUnsignedInt(networkOrder((short) info)));
            NetlinkAttributes options = attributes.nested(TCA_OPTIONS);
            if (u32 && options.number(TCA_U32_CLASSID) == OWNER) {
                own.add(new Installed(parse(chain, handle, options), handle));
            } else if (handle == VlanGuard.HANDLE && attributes.text(TCA_KIND).equals(VlanGuard.KIND)) {
                guards.add(chain);
            } else {
                foreign.add(chain);
            }
        }
        return new Filters(own, guards, foreign);
    }

    private static U32Filter parse(Chain chain, int handle, NetlinkAttributes options) {
        ByteBuffer selector = host(options.bytes(TCA_U32_SEL));
        List<Match> keys = new ArrayList<>();
        for (int at = SELECTOR_BYTES; at + KEY_BYTES <= selector.limit(); at += KEY_BYTES) {
            keys.add(new Match(
                    selector.getInt(at + 8), networkOrder(selector.getInt(at + 4)), networkOrder(selector.getInt(at))));
        }
        int link = options.number(TCA_U32_LINK) >>> U32Filter.TABLE_SHIFT;
        return new U32Filter(
                chain,
                handle >>> U32Filter.TABLE_SHIFT >= ROOT_TABLE_MIN ? handle & NODE_MASK : handle & ~NODE_MASK,
                keys,
                options.text(TCA_U32_INDEV),
                link == 0 || selector.limit() < SELECTOR_BYTES
                        ? Optional.empty()
                        : Optional.of(new Jump(link, selector.getShort(10))),
                parseAction(options.nested(TCA_U32_ACT)));
    }

    /** An action that this class does not write reads as a redirect to interface 0, so that it is replaced. */
    private static Optional<Mirred> parseAction(NetlinkAttributes actions) {
        return actions.find(1).map(NetlinkAttributes::new).map(first -> {
            byte[] parameters = first.nested(TCA_ACT_OPTIONS).bytes(TCA_MIRRED_PARMS);
            var unknown = new Mirred(0, Hook.EGRESS, false);
            if (!first.text(TCA_ACT_KIND).equals("mirred")
                    || parameters.length < MIRRED_BYTES
                    || actions.find(2).isPresent()) {
                return unknown;
            }
            ByteBuffer values = host(parameters);
            int kind = values.getInt(20);
            var action = new Mirred(
                    values.getInt(24),
                    kind >= TCA_INGRESS_REDIR ? Hook.INGRESS : Hook.EGRESS,
                    kind == TCA_EGRESS_MIRROR || kind == TCA_INGRESS_MIRROR);
            return values.getInt(8) == verdict(action) ? action : unknown;
        });
    }

    /** Adds a hash table, unless it exists. */
    void addTable(Chain chain, int table) throws LinuxException {
        NetlinkBatch batch = create(RTM_NEWTFILTER, table << U32Filter.TABLE_SHIFT, parent(chain.hook()), info(chain));
        batch.attribute(TCA_KIND, "u32")
                .nested(
                        TCA_OPTIONS,
                        () -> batch.attribute(TCA_U32_DIVISOR, U32Filter.BUCKETS)
                                .attribute(TCA_U32_FLAGS, TCA_CLS_FLAGS_SKIP_HW))
                .executeUnless(Errno.EEXIST, describe("adding a u32 hash table", chain));
    }

    /** Adds a {@link VlanGuard}. Returns false if the kernel lacks its classifier. */
    boolean addGuard(Chain chain) throws LinuxException {
        NetlinkBatch batch = create(RTM_NEWTFILTER, VlanGuard.HANDLE, parent(chain.hook()), info(chain));
        batch.attribute(TCA_KIND, VlanGuard.KIND).nested(TCA_OPTIONS, () -> VlanGuard.addOptions(batch));
        try {
            batch.executeUnless(Errno.EEXIST, describe("adding a tc filter", chain));
            return true;
        } catch (LinuxException e) {
            if (e.errno() != Errno.ENOENT) {
                throw e;
            }
            return false;
        }
    }

    /** Deletes a {@link VlanGuard}, unless it is gone. */
    void deleteGuard(Chain chain) throws LinuxException {
        request(RTM_DELTFILTER, NetlinkBatch.NLM_F_ACK, VlanGuard.HANDLE, parent(chain.hook()), info(chain))
                .attribute(TCA_KIND, VlanGuard.KIND)
                .executeUnless(Errno.ENOENT, describe("deleting a tc filter", chain));
    }

    void add(U32Filter filter) throws LinuxException {
        addRequest(filter).execute(describe("adding a tc filter", filter.chain()));
    }

    /** Adds a filter, and returns it as the kernel reports it; empty if that differs. */
    Optional<Installed> addVerified(U32Filter filter) throws LinuxException {
        Chain chain = filter.chain();
        NetlinkBatch request = addRequest(filter).verifiedBySender();
        return parse(chain.hook(), NetlinkDump.read(describe("adding a tc filter", chain), request)).own().stream()
                .filter(found -> found.filter().equals(filter))
                .findFirst();
    }

    /** Deletes a filter and checks that it is gone. Returns false, and deletes nothing, if its handle now has another. */
    boolean deleteVerified(Installed installed) throws LinuxException {
        if (!find(installed).equals(List.of(installed))) {
            return false;
        }
        Chain chain = installed.filter().chain();
        var _ = NetlinkDump.read(
                describe("deleting a tc filter", chain),
                single(RTM_DELTFILTER, installed).verifiedBySender());
        return find(installed).isEmpty();
    }

    private List<Installed> find(Installed installed) throws LinuxException {
        Chain chain = installed.filter().chain();
        try {
            return parse(
                            chain.hook(),
                            NetlinkDump.read(describe("reading a tc filter", chain), single(RTM_GETTFILTER, installed)))
                    .own();
        } catch (LinuxException e) {
            // The kernel returns EINVAL if the whole chain is gone.
            if (e.errno() != Errno.ENOENT && e.errno() != EINVAL) {
                throw e;
            }
            return List.of();
        }
    }

    private NetlinkBatch single(int type, Installed installed) {
        Chain chain = installed.filter().chain();
        return request(type, NetlinkBatch.NLM_F_ACK, installed.handle(), parent(chain.hook()), info(chain))
                .attribute(TCA_KIND, "u32");
    }

    NetlinkBatch addRequest(U32Filter filter) {
        Chain chain = filter.chain();
        boolean root = filter.table() == 0;
        NetlinkBatch batch = create(RTM_NEWTFILTER, root ? filter.position() : 0, parent(chain.hook()), info(chain));
        batch.attribute(TCA_KIND, "u32").nested(TCA_OPTIONS, () -> {
            batch.attribute(TCA_U32_CLASSID, OWNER)
                    .attribute(TCA_U32_FLAGS, TCA_CLS_FLAGS_SKIP_HW)
                    .attribute(TCA_U32_SEL, selector(filter));
            if (!root) {
                batch.attribute(TCA_U32_HASH, filter.position());
            }
            if (!filter.inputDevice().isEmpty()) {
                batch.attribute(TCA_U32_INDEV, filter.inputDevice());
            }
            filter.jump().ifPresent(jump -> batch.attribute(TCA_U32_LINK, jump.table() << U32Filter.TABLE_SHIFT));
            filter.action().ifPresent(action -> batch.nested(TCA_U32_ACT, () -> addAction(batch, action)));
        });
        return batch;
    }

    private static byte[] selector(U32Filter filter) {
        byte[] selector = new byte[SELECTOR_BYTES + KEY_BYTES * filter.keys().size()];
        ByteBuffer out = host(selector);
        out.put(0, (byte) (filter.jump().isEmpty() ? TC_U32_TERMINAL : 0));
        out.put(2, (byte) filter.keys().size());
        filter.jump()
                .ifPresent(jump ->
                        out.putShort(10, (short) jump.hashOffset()).putInt(12, networkOrder(U32Filter.BUCKETS - 1)));
        out.position(SELECTOR_BYTES);
        for (Match key : filter.keys()) {
            out.putInt(networkOrder(key.mask()))
                    .putInt(networkOrder(key.value()))
                    .putInt(key.offset())
                    .putInt(0);
        }
        return selector;
    }

    private static void addAction(NetlinkBatch batch, Mirred action) {
        int kind = switch (action.hook()) {
            case INGRESS -> action.copy() ? TCA_INGRESS_MIRROR : TCA_INGRESS_REDIR;
            case EGRESS -> action.copy() ? TCA_EGRESS_MIRROR : TCA_EGRESS_REDIR;
        };
        byte[] parameters = new byte[MIRRED_BYTES];
        host(parameters).putInt(8, verdict(action)).putInt(20, kind).putInt(24, action.device());
        batch.nested(
                1,
                () -> batch.attribute(TCA_ACT_KIND, "mirred")
                        .nested(TCA_ACT_OPTIONS, () -> batch.attribute(TCA_MIRRED_PARMS, parameters)));
    }

    private static int verdict(Mirred action) {
        return action.copy() ? TC_ACT_UNSPEC : TC_ACT_STOLEN;
    }

    /**
     * Deletes a filter or a hash table, unless it is gone.
     *
     * @param handle 0 for the whole chain
     */
    void delete(Chain chain, int handle) throws LinuxException {
        request(RTM_DELTFILTER, NetlinkBatch.NLM_F_ACK, handle, parent(chain.hook()), info(chain))
                .attribute(TCA_KIND, "u32")
                .executeUnless(Errno.ENOENT, describe("deleting a tc filter", chain));
    }

    private String describe(String operation, Chain chain) {
        return "%s at %s preference %d of %s"
                .formatted(
                        operation,
                        chain.hook() == Hook.INGRESS ? "ingress" : "egress",
                        chain.preference(),
                        device.name());
    }

    private NetlinkBatch create(int type, int handle, int parent, int info) {
        int flags = NetlinkBatch.NLM_F_ACK | NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_EXCL;
        return request(type, flags, handle, parent, info);
    }

    private NetlinkBatch request(int type, int flags, int handle, int parent, int info) {
        return new NetlinkBatch()
                .message(type, flags)
                .bytes(Netlink.AF_UNSPEC, 0, 0, 0)
                .number(device.index())
                .number(handle)
                .number(parent)
                .number(info);
    }

    /** Returns a 32-bit field of {@code struct tcmsg}: 1 interface, 2 handle, 3 parent, 4 info. */
    private static int field(MemorySegment message, int number) {
        long at = Netlink.HEADER_BYTES + (long) Integer.BYTES * number;
        return at + Integer.BYTES <= message.byteSize() ? message.get(JAVA_INT_UNALIGNED, at) : 0;
    }

    private static int parent(Hook hook) {
        return hook == Hook.INGRESS ? 0xffff_fff2 : 0xffff_fff3;
    }

    private static int info(Chain chain) {
        return chain.preference() << Short.SIZE | Short.toUnsignedInt(networkOrder((short) chain.protocol()));
    }

    private static ByteBuffer host(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    private static int networkOrder(int value) {
        return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? value : Integer.reverseBytes(value);
    }

    private static short networkOrder(short value) {
        return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? value : Short.reverseBytes(value);
    }
}
