package io.quorumlb.node.runtime;

import com.google.protobuf.util.JsonFormat;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.FileChecksum;
import io.quorumlb.node.core.state.NodeState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first segment of a new cluster. {@code lbnode init} and {@code join} leave it in each node's data
 * directory, and whichever node leads proposes it. Every node deletes its file once the cluster has ever had a segment,
 * so a segment that an operator changes or deletes is never created again.
 *
 * <p>The leader waits for the committed membership, which needs every initial node. Until then, {@code lbnode init}
 * needs the file to invite the missing ones.
 */
public final class InitialSegment implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    private static final String FILE = "initial-segment.json";
    private static final int RETRY_MILLIS = 250;

    private final Thread thread;

    InitialSegment(Path data, Supplier<NodeState> state, ReplicatedLog log) {
        thread = Thread.ofVirtual().name("initial-segment").start(() -> run(data, state, log));
    }

    /** Stores the segment in a node's data directory. */
    public static void write(Path data, Segment segment) throws IOException {
        DurableFiles.createDirectories(data);
        DurableFiles.replace(
                data.resolve(FILE),
                FileChecksum.TEXT.add((JsonFormat.printer().print(ModelCodec.toWire(segment)) + "\n")
                        .getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the segment that a node has yet to see created; empty if there is none. */
    public static Optional<Segment> pending(Path data) throws IOException {
        Path file = data.resolve(FILE);
        try {
            var message = io.quorumlb.proto.v1.Segment.newBuilder();
            JsonFormat.parser().merge(new String(FileChecksum.TEXT.read(file), StandardCharsets.UTF_8), message);
            return Optional.of(ModelCodec.fromWire(message.build()));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("cannot read %s: %s".formatted(file, e.getMessage()), e);
        }
    }

    private static void run(Path data, Supplier<NodeState> state, ReplicatedLog log) {
        try {
            Optional<Segment> segment = pending(data);
            while (segment.isPresent()) {
                NodeState current = state.get();
                boolean leads = current.leadership() instanceof Leadership.Leading
                        && current.log().caughtUp();
                if (step(
                        data,
                        segment.get(),
                        current.cluster(),
                        leads,
                        command -> log.propose(attributed(command, current)))) {
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        } catch (IOException | ExecutionException e) {
            LOG.error("cannot create the initial segment: {}; create it with 'lbctl segment create'", e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Adds the time and the author that the history and the audit log show. */
    private static Command attributed(Command command, NodeState state) {
        var author = new AuditInfo(
                new Caller("lbnode init", Role.ADMIN, ""),
                "CreateSegment",
                "",
                state.settings().self());
        return new Command.Requested(
                new Origin(
                        new RequestId(UUID.randomUUID().toString()),
                        FILE,
                        System.currentTimeMillis(),
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        Optional.of(author)),
                command);
    }

    /** Proposes the segment if that is this node's turn. Returns true when nothing is left to do. */
    static boolean step(
            Path data,
            Segment segment,
            ClusterState cluster,
            boolean leads,
            Function<Command, Future<ProposeOutcome>> propose)
            throws IOException, InterruptedException, ExecutionException {
        if (cluster.lastIds().segment() > 0) {
            Files.deleteIfExists(data.resolve(FILE));
            return true;
        }
        if (leads
                && !cluster.nodes().members().isEmpty()
                && propose.apply(new Command.CreateSegment(segment)).get()
                        instanceof ProposeOutcome.Committed(Outcome.Rejected rejected)
                && rejected.cause() != Outcome.Cause.ALREADY_EXISTS) {
            throw new IOException(rejected.message());
        }
        return false;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
