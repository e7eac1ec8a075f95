package io.quorumlb.lbctl.output;

import com.google.protobuf.Message;
import io.quorumlb.client.manifest.YamlText;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.proto.v1.GuardHold;
import java.util.List;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Prints the proto3 JSON form of a response as YAML. */
public record YamlOutput(Console console) implements Output {
    @Override
    public <R extends Message> void print(R response, View<? super R> view, List<GuardHold> holds) {
        // JSON is a subset of YAML.
        Object tree = new Load(LoadSettings.builder()
                        .setCodePointLimit(Integer.MAX_VALUE)
                        .build())
                .loadFromString(JsonOutput.json(response, holds));
        console.out().print(YamlText.of(tree));
    }
}
