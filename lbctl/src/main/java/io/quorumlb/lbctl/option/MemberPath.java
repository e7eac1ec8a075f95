package io.quorumlb.lbctl.option;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A member's qualified name, POOL/MEMBER.
 *
 * @param pool the pool name
 * @param member the member name within the pool
 */
public record MemberPath(String pool, String member) {
    private static final Pattern FORMAT = Pattern.compile("([^/]+)/([^/]+)");

    /** Parses a path that a node has sent. */
    public static MemberPath of(String path) {
        String[] parts = path.split("/", 2);
        return new MemberPath(parts[0], parts[1]);
    }

    /** Returns true if the path names a deleted member by its address and port. No name contains a colon. */
    public boolean isAddress() {
        return member.contains(":");
    }

    @Override
    public String toString() {
        return pool + "/" + member;
    }

    /** Parses POOL/MEMBER. */
    public static final class Converter implements ITypeConverter<MemberPath> {
        @Override
        public MemberPath convert(String text) {
            Matcher matcher = FORMAT.matcher(text);
            if (!matcher.matches()) {
                throw new TypeConversionException("'%s' is not POOL/MEMBER, for example web/be1".formatted(text));
            }
            return new MemberPath(matcher.group(1), matcher.group(2));
        }
    }
}
