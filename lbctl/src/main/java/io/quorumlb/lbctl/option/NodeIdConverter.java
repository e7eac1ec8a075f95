package io.quorumlb.lbctl.option;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;

/** Normalises a node ID: strips whitespace and converts to lower case. */
public final class NodeIdConverter implements ITypeConverter<String> {
    /** Creates the converter. */
    public NodeIdConverter() {}

    @Override
    public String convert(String text) {
        return text.strip().toLowerCase(Locale.ROOT);
    }
}
