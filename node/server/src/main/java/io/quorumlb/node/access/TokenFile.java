package io.quorumlb.node.access;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.net.PlainText;
import io.quorumlb.text.TextFile;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The token file: lines of {@code NAME ROLE SHA256}, where the third field is the token's digest in 64 hexadecimal
 * digits. A tenant's selector follows as a fourth field. The file never contains a token.
 * A # at the start of a line or after a space starts a comment.
 */
public final class TokenFile {
    /** The most tokens in a file. */
    static final int COUNT_MAX = 1_000;

    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#");
    private static final int DIGEST_BYTES = 32;

    private final List<Token> tokens;

    /** One line. */
    private static final class Token {
        private final Caller caller;
        private final byte[] digest;

        Token(Caller caller, byte[] digest) {
            this.caller = caller;
            this.digest = digest;
        }
    }

    private TokenFile(List<Token> tokens) {
        this.tokens = List.copyOf(tokens);
    }

    /** Returns a file without tokens. */
    static TokenFile empty() {
        return new TokenFile(List.of());
    }

    /**
     * Parses a file.
     *
     * @throws IllegalArgumentException naming the line and the problem, but never the digest field, which may hold a
     *     token by mistake
     */
    public static TokenFile parse(String text) {
        List<Token> tokens = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            String content = COMMENT.split(line.replace('\u00a0', ' ').strip(), 2)[0].strip();
            if (content.isEmpty()) {
                continue;
            }
            try {
                TextFile.requireDecoded(content);
                Token token = token(content);
                if (tokens.stream().anyMatch(other -> MessageDigest.isEqual(other.digest, token.digest))) {
                    throw new IllegalArgumentException("the same token appears on an earlier line");
                }
                tokens.add(token);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line %d: %s".formatted(number, e.getMessage()), e);
            }
            if (tokens.size() > COUNT_MAX) {
                throw new IllegalArgumentException("line %d: more than %d tokens".formatted(number, COUNT_MAX));
            }
        }
        return new TokenFile(tokens);
    }

    private static Token token(String line) {
        String[] fields = line.split("\\s+", -1);
        boolean tenant = fields.length > 1 && fields[1].equalsIgnoreCase(Role.TENANT.displayName());
        if (fields.length != (tenant ? 4 : 3)) {
            throw new IllegalArgumentException(
                    "%d fields: expected NAME ROLE SHA256 or NAME tenant SHA256 SELECTOR, without spaces inside a field"
                            .formatted(fields.length));
        }
        Role role = role(fields[1]);
        LabelSelector selector = tenant ? selector(fields[3]) : LabelSelector.ALL;
        return new Token(new Caller(fields[0], role, "", selector), digest(fields[2]));
    }

    private static LabelSelector selector(String text) {
        try {
            return LabelSelector.parse(text);
        } catch (IllegalArgumentException _) {
            // The parser's message quotes the field, which may hold a token by mistake.
            throw new IllegalArgumentException("the fourth field is not a selector such as team=web,stage=test");
        }
    }

    private static Role role(String word) {
        for (Role role : Role.values()) {
            if (role.displayName().equalsIgnoreCase(word)) {
                return role;
            }
        }
        throw new IllegalArgumentException("role '%s' is invalid: expected viewer, tenant, operator, deployer or admin"
                .formatted(PlainText.of(word, 20)));
    }

    private static byte[] digest(String hex) {
        if (hex.length() == 2 * DIGEST_BYTES) {
            try {
                return HexFormat.of().parseHex(hex);
            } catch (IllegalArgumentException _) {
                // Reported below, without quoting the field.
            }
        }
        throw new IllegalArgumentException(
                "the third field is not a SHA-256 of 64 hexadecimal digits (run sha256sum on the token without a trailing newline)");
    }

    /** Returns the number of tokens. */
    int size() {
        return tokens.size();
    }

    /** Returns the caller that a token belongs to. Runs in constant time. */
    Optional<Caller> find(String presented, String address) {
        byte[] digest = sha256(presented);
        Optional<Token> found = Optional.empty();
        for (Token token : tokens) {
            if (MessageDigest.isEqual(token.digest, digest)) {
                found = Optional.of(token);
            }
        }
        return found.map(
                token -> new Caller(token.caller.name(), token.caller.role(), address, token.caller.selector()));
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
