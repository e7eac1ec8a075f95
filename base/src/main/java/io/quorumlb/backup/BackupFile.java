package io.quorumlb.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A backup: the committed state of a cluster at one Raft log entry.
 *
 * <p>The file starts with a text header. Its first line names the format and its last line is a checksum of everything
 * else. After an empty line comes the state, compressed, and encrypted if a passphrase was given.
 */
public final class BackupFile {
    /** The format that this version writes. It also reads all earlier formats. */
    public static final int FORMAT = 1;

    /** The maximum file size. */
    public static final int BYTES_MAX = 1 << 30;

    private static final String MAGIC = "quorumlb backup, format ";
    private static final String DIGEST = "digest";
    private static final String ENCRYPTED = "encrypted";
    private static final String BYTES = "bytes";
    private static final String CHECKSUM = "checksum";

    private final BackupHeader header;
    private final byte[] state;
    private final boolean encrypted;

    private BackupFile(BackupHeader header, byte[] state, boolean encrypted) {
        this.header = header;
        this.state = state;
        this.encrypted = encrypted;
    }

    /**
     * Creates a backup.
     *
     * @param state a serialised {@code ClusterSnapshot}
     */
    public static BackupFile of(BackupHeader header, byte[] state) {
        return new BackupFile(header, state.clone(), false);
    }

    /** Returns the header. */
    public BackupHeader header() {
        return header;
    }

    /** Returns the state, a serialised {@code ClusterSnapshot}. */
    public byte[] state() {
        return state.clone();
    }

    /**
     * Returns the SHA-256 of the state as 64 hexadecimal digits. Nodes that have applied the same entry report the same
     * digest.
     */
    public String digest() {
        return digest(state);
    }

    /** Returns the digest of a state. */
    public static String digest(byte[] state) {
        return sha256(state);
    }

    /** Returns true if the backup was read from an encrypted file. */
    public boolean encrypted() {
        return encrypted;
    }

    /** Serialises the backup, encrypted if a passphrase is given. */
    public byte[] write(Optional<Passphrase> passphrase) {
        byte[] content = compress(state);
        List<HeaderLine> lines = new ArrayList<>(header.lines());
        lines.add(new HeaderLine(DIGEST, digest()));
        if (passphrase.isPresent()) {
            Passphrase.Sealed sealed = passphrase.get().encrypt(content);
            lines.add(new HeaderLine(ENCRYPTED, sealed.parameters()));
            content = sealed.content();
        }
        lines.add(new HeaderLine(BYTES, Integer.toString(content.length)));
        var head = new StringBuilder(MAGIC).append(FORMAT).append('\n');
        lines.forEach(line -> head.append(line).append('\n'));
        byte[] text = head.toString().getBytes(StandardCharsets.UTF_8);
        byte[] end = "%s\n\n"
                .formatted(new HeaderLine(CHECKSUM, sha256(text, content)))
                .getBytes(StandardCharsets.UTF_8);
        var file = new ByteArrayOutputStream(text.length + end.length + content.length);
        file.writeBytes(text);
        file.writeBytes(end);
        file.writeBytes(content);
        return file.toByteArray();
    }

    /**
     * Parses a backup file.
     *
     * @param passphrase used only if the file is encrypted
     * @throws BackupException if the file is not a backup, has a newer format, is damaged or needs another passphrase;
     *     the message is meant to follow the file name
     */
    public static BackupFile read(byte[] file, Optional<Passphrase> passphrase) throws BackupException {
        int end = lineEnd(file, 0);
        String first = text(file, 0, end);
        if (!first.startsWith(MAGIC)) {
            throw new BackupException("is not a quorumlb backup; create one with 'lbctl backup FILE'");
        }
        checkFormat(first.substring(MAGIC.length()));
        List<HeaderLine> lines = new ArrayList<>();
        int checked = end + 1;
        int at = checked;
        while (lines.isEmpty() || !lines.getLast().name().equals(CHECKSUM)) {
            end = lineEnd(file, at);
            if (end >= file.length) {
                throw wrongLength();
            }
            lines.add(HeaderLine.parse(text(file, at, end)));
            checked = at;
            at = end + 1;
        }
        if (at >= file.length) {
            throw wrongLength();
        }
        byte[] content = Arrays.copyOfRange(file, at + 1, file.length);
        byte[] text = Arrays.copyOf(file, checked);
        if (!HeaderLine.value(lines, CHECKSUM).equals(sha256(text, content)) || file[at] != '\n') {
            throw String.valueOf(content.length).equals(HeaderLine.value(lines, BYTES))
                    ? damaged("the checksum does not match")
                    : wrongLength();
        }
        return open(lines, content, passphrase);
    }

    private static void checkFormat(String format) throws BackupException {
        if (!format.matches("[1-9]\\d{0,8}")) {
            throw damaged("the format '%s' is not a number".formatted(format));
        }
        if (Integer.parseInt(format) > FORMAT) {
            throw new BackupException(
                    "was written by a newer version, in format %s; this version reads formats up to %d:"
                                    .formatted(format, FORMAT)
                            + " use the version that wrote it, or a later one");
        }
    }

    private static BackupFile open(List<HeaderLine> lines, byte[] content, Optional<Passphrase> passphrase)
            throws BackupException {
        Optional<String> encryption = lines.stream()
                .filter(line -> line.name().equals(ENCRYPTED))
                .map(HeaderLine::value)
                .findFirst();
        if (encryption.isPresent() && passphrase.isEmpty()) {
            throw new BackupException("is encrypted: pass the passphrase with --passphrase-file FILE");
        }
        byte[] plain = encryption.isPresent() ? passphrase.orElseThrow().decrypt(encryption.get(), content) : content;
        var backup = new BackupFile(BackupHeader.of(lines), decompress(plain), encryption.isPresent());
        if (!backup.digest().equals(HeaderLine.value(lines, DIGEST))) {
            throw damaged("the state does not match the digest in the header");
        }
        return backup;
    }

    static BackupException damaged(String reason) {
        return new BackupException("is damaged: %s; use another copy or an older backup".formatted(reason));
    }

    private static BackupException wrongLength() {
        return damaged("the file is truncated or has extra bytes");
    }

    /** Returns the offset of the next line feed, or the file length if there is none. */
    private static int lineEnd(byte[] file, int from) {
        int end = from;
        while (end < file.length && file[end] != '\n') {
            end++;
        }
        return end;
    }

    private static String text(byte[] file, int from, int to) {
        return new String(file, from, to - from, StandardCharsets.UTF_8);
    }

    private static byte[] compress(byte[] state) {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(state);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return compressed.toByteArray();
    }

    private static byte[] decompress(byte[] content) throws BackupException {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(content))) {
            return in.readNBytes(BYTES_MAX);
        } catch (IOException _) {
            throw damaged("the content cannot be decompressed");
        }
    }

    private static String sha256(byte[]... parts) {
        try {
            MessageDigest sum = MessageDigest.getInstance("SHA-256");
            Arrays.stream(parts).forEach(sum::update);
            return HexFormat.of().formatHex(sum.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
