package io.quorumlb.node.config;

import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Loads node.yaml. {@link ConfigurationField} lists its fields. */
public final class ConfigurationFile {
    private static final int FILE_BYTES_MAX = 1 << 20;

    private ConfigurationFile() {}

    /**
     * Loads and validates the file.
     *
     * @throws ConfigurationException if the file is unreadable or invalid; lists every problem
     */
    public static NodeConfiguration load(Path file) throws ConfigurationException {
        return parse(file.toString(), readText(file));
    }

    /**
     * Loads the file of a node that is about to open its ports. Unless the node's address is a loopback address, the
     * file must have {@code peers}. The commands that only prepare the host or its data do not need that.
     *
     * @throws ConfigurationException as {@link #load}
     */
    public static NodeConfiguration loadForStart(Path file) throws ConfigurationException {
        return parse(file.toString(), readText(file), ConfigurationReader::readForStart);
    }

    /**
     * Parses and validates the text.
     *
     * @param file the file name, for messages
     * @throws ConfigurationException as {@link #load}
     */
    public static NodeConfiguration parse(String file, String text) throws ConfigurationException {
        return parse(file, text, ConfigurationReader::read);
    }

    private static NodeConfiguration parse(
            String file, String text, Function<YamlSection, Optional<NodeConfiguration>> reader)
            throws ConfigurationException {
        var problems = new ArrayList<String>();
        Optional<NodeConfiguration> configuration =
                reader.apply(new YamlSection("", YamlTree.parse(file, text), problems));
        return configuration.orElseThrow(() -> new ConfigurationException(file, problems));
    }

    private static String readText(Path file) throws ConfigurationException {
        try {
            return TextFile.decodeLoosely(TextFile.bytes(file, FILE_BYTES_MAX));
        } catch (UnreadableFileException e) {
            throw new ConfigurationException(file.toString(), List.of(e.reason()));
        }
    }
}
