package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.util.JsonFormat;
import io.quorumlb.client.manifest.YamlText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.MemberHold;
import io.quorumlb.proto.v1.MemberTimers;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ControlCharactersTest {
    @ParameterizedTest
    @ValueSource(ints = {0x202e, 0x2067, 0x200f, 0x061c, 0x9b, 0x1b, 0x2028})
    void noFormatPrintsThemAndParsersReadTheSameValue(int control) throws Exception {
        String raw = Character.toString(control);
        String reason = "disk" + raw + "full";
        var builder = ObjectSamples.members().toBuilder();
        builder.getMembersBuilder(0)
                .setTimers(MemberTimers.newBuilder()
                        .setHold(MemberHold.newBuilder()
                                .setHeldAs(HeldAs.HELD_AS_DOWN)
                                .setReason(reason)));
        try (var node = new FakeNode().answers("ListMembers", builder.build())) {
            for (String format : new String[] {"table", "yaml", "json"}) {
                String out = CommandResult.at(node, "--timeout 60s -o %s member list".formatted(format))
                        .endsWith(ExitCode.SUCCESS)
                        .out();
                assertTrue(out.contains("disk"), out);
                assertFalse(out.contains(raw), format);
            }
            var parsed = ListMembersResponse.newBuilder();
            JsonFormat.parser()
                    .merge(
                            CommandResult.at(node, "--timeout 60s -o json member list")
                                    .out(),
                            parsed);
            assertEquals(reason, parsed.getMembers(0).getTimers().getHold().getReason());
        }
        var tree = Map.of("reason", reason);
        assertEquals(tree, new Load(LoadSettings.builder().build()).loadFromString(YamlText.of(tree)));
    }
}
