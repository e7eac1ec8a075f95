package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.TextFormat;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.LevelProto;
import io.quorumlb.proto.v1.LogEntry;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureLevelsTest {
    /** An entry of later versions. */
    private static final String LATER = """
            name: 'later.proto' syntax: 'proto3' package: 'later'
            message_type {
              name: 'Entry'
              field { name: 'old' number: 1 type: TYPE_STRING label: LABEL_OPTIONAL }
              field { name: 'new' number: 2 type: TYPE_UINT32 label: LABEL_OPTIONAL options { [quorumlb.v1.since]: 2 } }
              field { name: 'parts' number: 3 type: TYPE_MESSAGE type_name: '.later.Entry' label: LABEL_REPEATED }
              field { name: 'word' number: 4 type: TYPE_ENUM type_name: '.later.Word' label: LABEL_OPTIONAL }
              field { name: 'words' number: 5 type: TYPE_ENUM type_name: '.later.Word' label: LABEL_REPEATED }
            }
            enum_type {
              name: 'Word'
              value { name: 'NONE' number: 0 }
              value { name: 'OLD' number: 1 }
              value { name: 'NEW' number: 2 options { [quorumlb.v1.value_since]: 3 } }
            }
            """;

    private static Descriptor later() throws Exception {
        var options = ExtensionRegistry.newInstance();
        LevelProto.registerAllExtensions(options);
        var file = FileDescriptorProto.newBuilder();
        TextFormat.merge(LATER, options, file);
        return FileDescriptor.buildFrom(file.build(), new FileDescriptor[] {LevelProto.getDescriptor()})
                .findMessageTypeByName("Entry");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | old: 'web'
            0 | new: 0
            2 | old: 'web' new: 1
            2 | parts { } parts { parts { new: 7 } }
            0 | word: OLD words: [OLD, NONE]
            3 | word: NEW new: 1
            3 | parts { words: [OLD, NEW] }
            """)
    void entryNeedsTheHighestLevelOfItsFields(int level, String text) throws Exception {
        var message = DynamicMessage.newBuilder(later());
        TextFormat.merge(text, message);
        assertEquals(level, FeatureLevels.required(message.build()));
    }

    @Test
    void onlyTheLeadersOwnEntryRaisesTheLevel() {
        var raise = new Command.SetFeatureLevel(1);
        var requested = new Command.Requested(
                new Origin(new RequestId("r1"), "", 0, OptionalLong.empty(), OptionalLong.empty(), Optional.empty()),
                raise);
        assertEquals(OptionalInt.empty(), FeatureLevels.unmetLevel(raise, 0));
        assertEquals(OptionalInt.of(1), FeatureLevels.unmetLevel(requested, 0));
        assertEquals(OptionalInt.empty(), FeatureLevels.unmetLevel(requested, 1));
    }

    @Test
    void aLevelThatThisVersionDoesNotKnowIsNotRead() {
        int next = FeatureLevel.known() + 1;
        String message = "the cluster is at feature level %d, but this version supports only %d"
                .formatted(next, FeatureLevel.known());
        var entry = LogEntry.newBuilder().setSetFeatureLevel(next).build();
        assertEquals(
                message,
                assertThrows(UnreadableEntryException.class, () -> EntryCodec.fromWire(entry))
                        .getMessage());
        var snapshot = ClusterSnapshot.newBuilder().setFeatureLevel(next).build();
        assertEquals(
                message,
                assertThrows(IllegalArgumentException.class, () -> SnapshotCodec.fromWire(snapshot))
                        .getMessage());
    }
}
