package io.quorumlb.lbctl;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Upgrades the class files of a jar to a newer version and adds stack maps. The JVM excludes classes older than Java 6,
 * such as picocli's, from the AOT cache. Loading and verifying them on every start took a fifth of a command's CPU
 * time.
 */
final class ArchivableJar {
    private static final int VERSION = ClassFile.JAVA_17_VERSION;

    private ArchivableJar() {}

    /**
     * Rewrites the jar in place. Its classes must also be on the class path.
     *
     * @param args the path of the jar
     */
    public static void main(String[] args) throws IOException {
        rewrite(Path.of(args[0]));
    }

    /** Rewrites the jar. Idempotent. */
    static void rewrite(Path jar) throws IOException {
        Path rewritten = jar.resolveSibling(jar.getFileName() + ".new");
        ClassFile classes = ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
        ClassTransform upgrade = ClassTransform.dropping(element -> element instanceof ClassFileVersion)
                .andThen(ClassTransform.endHandler(builder -> builder.withVersion(VERSION, 0)))
                .andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
        try (JarFile from = new JarFile(jar.toFile());
                ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(rewritten))) {
            for (JarEntry entry : Collections.list(from.entries())) {
                byte[] content = from.getInputStream(entry).readAllBytes();
                String name = entry.getName();
                ZipEntry copy = new ZipEntry(name);
                copy.setTime(entry.getTime());
                to.putNextEntry(copy);
                to.write(
                        name.endsWith(".class") && !name.endsWith("module-info.class")
                                ? classes.transformClass(classes.parse(content), upgrade)
                                : content);
                to.closeEntry();
            }
        }
        Files.move(rewritten, jar, StandardCopyOption.REPLACE_EXISTING);
    }
}
