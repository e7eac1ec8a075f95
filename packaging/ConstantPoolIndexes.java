import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Prints a recorded class list with {@code @cp} lines, which name the constant pool entries that a CDS archive holds
 * resolved. Without them an archive of linked classes contains no lambda, and each start generates thousands of classes.
 * The indexes change with every compilation, so the recorded list names lambdas by their methods instead.
 *
 * <p>Usage: {@code java -cp JARS ConstantPoolIndexes.java LIST}
 */
final class ConstantPoolIndexes {
    /** Continues with the class, three words of types, the kind of the method, its class and its name. */
    private static final String LAMBDA = "@lambda-proxy";

    private final Set<String> lambdas = new HashSet<>();

    void main(String[] arguments) throws IOException {
        List<String> lines = Files.readAllLines(Path.of(arguments[0]));
        for (String line : lines) {
            String[] words = line.split(" ");
            if (words[0].equals(LAMBDA)) {
                lambdas.add(String.join(" ", words[1], words[6], words[7]));
            } else {
                System.out.println(line);
            }
        }
        for (String name : lines) {
            if (!name.startsWith("@")) {
                printIndexes(name);
            }
        }
    }

    /** Prints nothing for a class that no longer exists. */
    private void printIndexes(String name) throws IOException {
        try (InputStream file = ClassLoader.getSystemResourceAsStream(name + ".class")) {
            if (file == null) {
                return;
            }
            var line = new StringBuilder("@cp ").append(name);
            for (PoolEntry entry : ClassFile.of().parse(file.readAllBytes()).constantPool()) {
                if (isResolved(name, entry)) {
                    line.append(' ').append(entry.index());
                }
            }
            System.out.println(line);
        }
    }

    /** The JVM skips references to classes that are not in the archive. */
    private boolean isResolved(String name, PoolEntry entry) {
        return switch (entry) {
            case ClassEntry _, MemberRefEntry _ -> true;
            case InvokeDynamicEntry call ->
                switch (call.bootstrap().bootstrapMethod().reference().owner().asInternalName()) {
                    case "java/lang/invoke/StringConcatFactory" -> true;
                    case "java/lang/invoke/LambdaMetafactory" -> {
                        MemberRefEntry body = ((MethodHandleEntry) call.bootstrap().arguments().get(1)).reference();
                        yield lambdas.contains(String.join(
                                " ", name, body.owner().asInternalName(), body.name().stringValue()));
                    }
                    default -> false;
                };
            default -> false;
        };
    }
}
