package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.GroupCodec;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.consensus.wire.UnreadableEntryException;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;

/** Any bytes in the Raft log or in a snapshot are either decoded or rejected with the documented error. */
class LogFuzzTest extends FuzzTarget {
    private static final byte[] SEGMENT_HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                FuzzCase.of(
                                "group",
                                () -> history(
                                        60,
                                        (command, _) -> GroupCodec.toWire(
                                                        List.of(EntryCodec.toWire(command), EntryCodec.toWire(command)))
                                                .toByteArray()),
                                bytes -> GroupCodec.parse(ByteBuffer.wrap(bytes)))
                        .rejecting(UnreadableEntryException.class)
                        .allocating(LogFuzzTest::protobufAllocation),
                FuzzCase.of(
                                "entry",
                                () -> history(
                                        60,
                                        (command, _) ->
                                                EntryCodec.toWire(command).toByteArray()),
                                bytes -> EntryCodec.parse(ByteBuffer.wrap(bytes)))
                        .rejecting(UnreadableEntryException.class)
                        .allocating(LogFuzzTest::protobufAllocation)
                        .checking(command -> {
                            assertEquals(command, EntryCodec.fromWire(EntryCodec.toWire(command)));
                            assertTrue(StateMachine.apply(TestStates.latest(), command)
                                            .state()
                                            .revision()
                                    <= 1);
                        }),
                FuzzCase.of(
                                "snapshot",
                                () -> history(
                                        12,
                                        (_, state) ->
                                                SnapshotCodec.toWire(state).toByteArray()),
                                bytes -> SnapshotCodec.fromWire(ClusterSnapshot.parseFrom(bytes)))
                        .rejecting(InvalidProtocolBufferException.class)
                        .rejecting(IllegalArgumentException.class)
                        .allocating(LogFuzzTest::protobufAllocation)
                        .checking(state -> {
                            ClusterSnapshot written = SnapshotCodec.toWire(state);
                            assertEquals(written, SnapshotCodec.toWire(SnapshotCodec.fromWire(written)));
                        }),
                FuzzCase.of("segment", () -> List.of(new byte[] {2, 8, 1, 0, 0, 0, 0, 0, 0}), bytes -> {
                            SegmentContent content = SegmentContent.read(ByteBuffer.wrap(bytes));
                            assertTrue(content.end() <= bytes.length);
                            return content.lastTerm();
                        })
                        .repairing(LogFuzzTest::segment)
                        .rejecting(IOException.class));
    }

    /** Two bytes can be a nested message, which is an object and a builder. */
    private static long protobufAllocation(byte[] message) {
        return (128 << 10) + 256L * message.length;
    }

    /** Encodes each step of three random histories. */
    private static List<byte[]> history(int steps, BiFunction<Command, ClusterState, byte[]> encoder) {
        List<byte[]> encoded = new ArrayList<>();
        for (long seed = 0; seed < 3; seed++) {
            var source = new RandomCommands(seed);
            ClusterState state = source.initialState();
            for (int i = 0; i < steps; i++) {
                Command command = source.next(state);
                state = StateMachine.apply(state, command).state();
                encoded.add(encoder.apply(command, state));
            }
        }
        return encoded;
    }

    /** Prepends the header, and corrects the checksum of each leading entry whose length fits one byte. */
    private static byte[] segment(byte[] entries) {
        int at = 0;
        while (at < entries.length && entries[at] > 0 && at + 1 + entries[at] + Integer.BYTES <= entries.length) {
            int length = 1 + entries[at];
            var checksum = new CRC32C();
            checksum.update(entries, at, length);
            ByteBuffer.wrap(entries).putInt(at + length, (int) checksum.getValue());
            at += length + Integer.BYTES;
        }
        return ByteBuffer.allocate(SEGMENT_HEADER.length + entries.length)
                .put(SEGMENT_HEADER)
                .put(entries)
                .array();
    }
}
