package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.ManifestDiff;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.node.api.config.ManifestCodec;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.function.IntFunction;

/** Manifests with many objects of the kinds that validation compares with each other. */
enum LargeManifest {
    LISTENERS_ON_ONE_VIP {
        @Override
        void add(Site.Builder site, int i) {
            site.addListeners(listener(i, "10.99.0.1", "web").setMemberPort(i));
        }
    },
    RANGES_ON_ONE_MEMBER {
        @Override
        void add(Site.Builder site, int i) {
            site.addListeners(listener(i, vip(i), "web").setPort(2 * i).setPortLast(2 * i + 1));
        }
    },
    LISTENERS_OF_LOAD_BALANCERS {
        @Override
        void add(Site.Builder site, int i) {
            site.addLoadBalancers(LoadBalancer.newBuilder().setName("lb" + i).setVip(vip(i)));
            site.addListeners(listener(i, vip(i), "web").setMemberPort(i).setLoadBalancer("lb" + i));
        }
    },
    SEGMENTS_AND_VIPS {
        @Override
        void add(Site.Builder site, int i) {
            site.addSegments(
                    Segment.newBuilder().setName("s" + i).setPrefix("11.%d.%d.0/24".formatted(i >> 8, i & 0xff)));
            site.addLoadBalancers(LoadBalancer.newBuilder().setName("lb" + i).setVip(vip(i)));
            site.addListeners(listener(i, vip(i), "web").setMemberPort(i).setLoadBalancer("lb" + i));
        }
    },
    POOLS_WITH_A_LISTENER {
        @Override
        void add(Site.Builder site, int i) {
            site.addPools(pool("p" + i));
            site.addMembers(member("p" + i, "m", 10_000 + i));
            site.addListeners(listener(i, vip(i), "p" + i));
        }
    },
    LINKED_POOLS {
        @Override
        void add(Site.Builder site, int i) {
            site.addPools(pool("p" + i).setFollow("web").setPort(10_000 + i));
        }
    };

    private static final MonotonicTime NOW = new MonotonicTime(0);

    /** Adds the objects with the number {@code i}, counted from 1. */
    abstract void add(Site.Builder site, int i);

    static Listener.Builder listener(int i, String vip, String pool) {
        return Listener.newBuilder()
                .setName("l" + i)
                .setVip(vip)
                .setProtocol(Protocol.PROTOCOL_TCP)
                .setPort(i)
                .setPool(pool);
    }

    static Pool.Builder pool(String name) {
        return StandaloneCluster.SITE.getPools(0).toBuilder().setName(name);
    }

    static Member.Builder member(String pool, String name, int port) {
        return Member.newBuilder().setPool(pool).setName(name).setSegment("p2").setAddress("10.20.0.2:" + port);
    }

    private static String vip(int i) {
        return "10.99.%d.%d".formatted(i >> 8, i & 0xff);
    }

    /** Returns a segment, the pool {@code web} with one member, and {@code size} rounds of this shape's objects. */
    Site of(int size) {
        Site.Builder site = Site.newBuilder()
                .addAllSegments(StandaloneCluster.SITE.getSegmentsList())
                .addPools(pool("web"))
                .addMembers(member("web", "be1", 8080));
        for (int i = 1; i <= size; i++) {
            add(site, i);
        }
        return site.build();
    }

    /** Returns a node of an empty cluster at the current feature level. */
    static NodeState emptyNode() {
        return with(NodeState.initial(StandaloneNode.settings(List.of(StandaloneNode.N1)), NOW), TestStates.latest());
    }

    static NodeState with(NodeState node, ClusterState cluster) {
        var step = new StepContext(node, NOW);
        step.setLog(step.log().with(node.appliedIndex() + 1, cluster));
        return step.state();
    }

    /** Returns the batch that {@code Apply} with pruning proposes. */
    static Command.Batch batch(NodeState node, Site site) {
        return ((ManifestPlan.Changes) ManifestDiff.between(
                        ManifestCodec.fromWire(site, node),
                        node.cluster().model(),
                        ManifestDiff.Absent.DELETED,
                        LabelSelector.ALL))
                .batch();
    }

    private static NodeState apply(NodeState node, Site site) {
        ApplyResult applied = StateMachine.apply(node.cluster(), batch(node, site));
        if (applied.outcome() instanceof Outcome.Rejected refused) {
            throw new AssertionError(refused.message());
        }
        return with(node, applied.state());
    }

    /** Returns, for a size, the work of a life cycle: create the objects, apply them again, report their status, delete them. */
    IntFunction<Runnable> lifeCycle() {
        return size -> {
            Site site = of(size);
            NodeState empty = emptyNode();
            return () -> {
                NodeState node = apply(apply(empty, site), site);
                var _ = ServiceHealthEvaluator.of(node, NOW);
                var _ = apply(node, Site.getDefaultInstance());
            };
        };
    }
}
