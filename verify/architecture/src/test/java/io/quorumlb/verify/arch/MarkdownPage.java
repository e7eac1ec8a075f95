package io.quorumlb.verify.arch;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The links, anchors and size of a Markdown page.
 *
 * @param links the relative links and images outside code
 * @param anchors the explicit anchors, and those that GitHub derives from headings
 * @param words the number of words, split at white space and at the bars of tables
 * @param generated whether the first lines state that the page is generated
 */
record MarkdownPage(List<Link> links, Set<String> anchors, long words, boolean generated) {
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)#?([^)\\s]*)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} (.*)$");
    private static final Pattern EXPLICIT_ANCHOR = Pattern.compile("<a (?:id|name)=\"([^\"]+)\"");
    private static final Pattern WORD = Pattern.compile("[^\\s|]+");
    private static final Pattern GENERATED = Pattern.compile("\\A(?:.*\n){0,4}<!-- Generated ");

    /** A link to a file or directory; the anchor is empty if the link has none. */
    record Link(Path target, String anchor) {}

    /** Parses a page and resolves its links against its own path. */
    static MarkdownPage parse(Path file, String text) {
        String prose = CODE_BLOCK.matcher(text).replaceAll("");
        List<Link> links = LINK.matcher(CODE_SPAN.matcher(prose).replaceAll(""))
                .results()
                .map(found -> new Link(
                        found.group(1).isEmpty()
                                ? file
                                : file.resolveSibling(found.group(1)).normalize(),
                        found.group(2)))
                .toList();
        return new MarkdownPage(
                links,
                anchors(prose),
                WORD.matcher(text).results().count(),
                GENERATED.matcher(text).find());
    }

    private static Set<String> anchors(String prose) {
        Set<String> anchors = new TreeSet<>();
        HEADING.matcher(prose).results().forEach(found -> {
            String slug = LINK.matcher(found.group(1))
                    .replaceAll("")
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-');
            String unique = slug;
            for (int repeat = 1; !anchors.add(unique); repeat++) {
                unique = slug + "-" + repeat;
            }
        });
        EXPLICIT_ANCHOR.matcher(prose).results().forEach(found -> anchors.add(found.group(1)));
        return anchors;
    }
}
