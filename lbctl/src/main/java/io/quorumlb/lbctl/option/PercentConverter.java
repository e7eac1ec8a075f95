package io.quorumlb.lbctl.option;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a percentage from 0 to 100, such as 50% or 50. */
final class PercentConverter implements ITypeConverter<Integer> {
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,3})(?: ?%)?");
    private static final int MAX = 100;

    @Override
    public Integer convert(String text) {
        Matcher matcher = FORMAT.matcher(text);
        if (matcher.matches() && Integer.parseInt(matcher.group(1)) <= MAX) {
            return Integer.parseInt(matcher.group(1));
        }
        throw new TypeConversionException(
                "'%s' is not a percentage; expected an integer from 0%% to 100%%, for example 50%%".formatted(text));
    }
}
