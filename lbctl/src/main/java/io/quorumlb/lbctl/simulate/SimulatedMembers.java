package io.quorumlb.lbctl.simulate;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.text.TextFile;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the members of a simulation and assigns IDs in input order. */
final class SimulatedMembers {
    private static final char COMMENT = '#';
    private static final Pattern FIRST_SEPARATOR = Pattern.compile("[^ ,;=]*+ *+([,;=])");
    private static final int BYTES_MAX = 8 << 20;
    private static final int GENERATED_MAX = 65_536;
    private static final int HOSTS_PER_BLOCK = 250;

    private final List<TableMember> members = new ArrayList<>();

    /**
     * Adds a member.
     *
     * @param text {@code ADDRESS:PORT[=WEIGHT[/EFFECTIVE]]}
     * @throws CommandFailure if the text is invalid
     */
    void add(String text) {
        int equals = text.indexOf('=');
        String weights = equals < 0 ? "1" : text.substring(equals + 1);
        int slash = weights.indexOf('/');
        String weight = slash < 0 ? weights : weights.substring(0, slash);
        try {
            add(
                    equals < 0 ? text : text.substring(0, equals),
                    weight,
                    slash < 0 ? weight : weights.substring(slash + 1));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "MEMBER: " + e.getMessage());
        }
    }

    private void add(String key, String weight, String effective) {
        members.add(new TableMember(
                members.size() + 1,
                MemberKey.parse(key),
                number("weight", weight, key),
                number("effective weight", effective, key)));
    }

    private static int number(String label, String text, String key) {
        if (text.matches("[0-9]{1,4}") && Integer.parseInt(text) <= TableMember.WEIGHT_MAX) {
            return Integer.parseInt(text);
        }
        throw new IllegalArgumentException(
                "%s '%s' of member %s is not an integer in 0..%d".formatted(label, text, key, TableMember.WEIGHT_MAX));
    }

    /**
     * Adds the members in a file. Each line is {@code ADDRESS:PORT [WEIGHT [EFFECTIVE]]}, also with commas or semicolons, and # starts a comment.
     *
     * @throws CommandFailure if the file is unreadable or a line is invalid
     */
    void add(InputFile file) {
        int number = 0;
        for (String line : file.commentedText(BYTES_MAX).lines().toList()) {
            number++;
            int comment = line.indexOf(COMMENT);
            String content = (comment < 0 ? line : line.substring(0, comment))
                    .replaceAll("[\\h\"]", " ")
                    .replaceFirst("[ ,;]++$", "")
                    .strip();
            if (!content.isEmpty()) {
                try {
                    TextFile.requireDecoded(content);
                    add(fields(content));
                } catch (IllegalArgumentException e) {
                    throw new CommandFailure(
                            ExitCode.USAGE, "%s:%d: %s".formatted(file.name(), number, e.getMessage()));
                }
            }
        }
    }

    /** Splits at the separator that follows the address, so that a decimal comma in a weight is an error. */
    private static String[] fields(String line) {
        Matcher first = FIRST_SEPARATOR.matcher(line);
        String separator = first.lookingAt() ? first.group(1) : " ";
        return line.split(" *" + (separator.equals("=") ? "[=/]" : separator) + " *", -1);
    }

    private void add(String[] fields) {
        if (fields.length > 3) {
            throw new IllegalArgumentException(
                    "found %d fields; expected ADDRESS:PORT [WEIGHT [EFFECTIVE]]".formatted(fields.length));
        }
        String weight = fields.length > 1 ? fields[1] : "1";
        add(fields[0], weight, fields.length > 2 ? fields[2] : weight);
    }

    /**
     * Adds members of weight 1 with addresses from the benchmarking range.
     *
     * @throws CommandFailure if the count exceeds 65536
     */
    void generate(int count) {
        if (count > GENERATED_MAX) {
            throw new CommandFailure(ExitCode.USAGE, "--members %d is outside 0..%d".formatted(count, GENERATED_MAX));
        }
        for (int i = 0; i < count; i++) {
            int block = i / HOSTS_PER_BLOCK;
            add("198.%d.%d.%d:80"
                    .formatted(18 + block / HOSTS_PER_BLOCK, block % HOSTS_PER_BLOCK, i % HOSTS_PER_BLOCK + 1));
        }
    }

    /** Returns the members in input order. */
    List<TableMember> list() {
        return List.copyOf(members);
    }
}
