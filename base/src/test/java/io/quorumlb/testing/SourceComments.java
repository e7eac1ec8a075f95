package io.quorumlb.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the Javadoc of constants as Markdown, for a generated page.
 *
 * @param sources the source root, relative to the checkout
 * @param pages the page's directory; a path of another page in it becomes a link
 */
public record SourceComments(String sources, String pages) {
    /** Returns the comment of an enum constant, which must have one. */
    public String of(Enum<?> constant) throws IOException {
        String comment = of(constant.getDeclaringClass(), constant.name());
        assertTrue(!comment.isEmpty(), constant + " needs a comment");
        return comment;
    }

    /** Returns the comment of a constant, or an empty string if it has none. */
    public String of(Class<?> holder, String name) throws IOException {
        String file = holder.getNestHost().getName().replace('.', '/') + ".java";
        String source = Files.readString(Repository.path(sources, file));
        Matcher found = Pattern.compile("(?m)^[ \\w]* " + name + "\\b").matcher(source);
        assertTrue(found.find(source.indexOf(" " + holder.getSimpleName() + " {")), file + " lacks " + name);
        String before = source.substring(0, found.start()).strip();
        if (!before.endsWith("*/")) {
            return "";
        }
        return before.substring(before.lastIndexOf("/**") + "/**".length(), before.length() - "*/".length())
                .replaceAll("\\s*\n\\s*\\*?\\s*", " ")
                .replaceAll("\\{@code " + pages + "/(([\\w-]+\\.md)[^}]*)}", "[$2]($1)")
                .replaceAll("\\{@(?:code|link) #?([^}]*)}", "`$1`")
                .strip();
    }
}
