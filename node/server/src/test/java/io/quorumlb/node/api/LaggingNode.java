package io.quorumlb.node.api;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.connection.TestChannels;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.NodeTrace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;

/** A second API on the Raft log of a {@link StandaloneNode}. Its state is frozen until the test publishes a new one. */
final class LaggingNode implements AutoCloseable {
    final StateWatch watch;
    final ManagedChannel channel;
    private final Server server;

    LaggingNode(StandaloneNode leader, ChangeJournal journal) throws IOException {
        this(leader, journal, ReportedRevision.inMemory());
    }

    LaggingNode(StandaloneNode leader, ChangeJournal journal, ReportedRevision reported) throws IOException {
        watch = new StateWatch(leader.watch.current());
        var control = new ControlEndpoint(
                watch,
                leader.log,
                leader.links,
                journal,
                reported,
                TrafficReporter.NONE,
                _ -> NodeTrace.getDefaultInstance(),
                List::of,
                Examination::getDefaultInstance,
                System::nanoTime,
                LinkProbe.NONE,
                SourceNatTable.NONE,
                CertificateInstaller.NONE,
                _ -> {},
                new SecureRandom());
        InetAddress loopback = InetAddress.getLoopbackAddress();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
                .addService(control)
                .build()
                .start();
        channel = TestChannels.to(new InetSocketAddress(loopback, server.getPort()))
                .build();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }
}
