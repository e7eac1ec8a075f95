package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks in the compiled classes that each table has one owner, and that its priorities are declared in one place. */
class TableOwnershipTest {
    private static final String ROOT = Pipeline.class.getPackageName();
    private static final String SHARED = IngressPriority.class.getPackageName();

    private static final List<Declaration> DECLARATIONS = new ArrayList<>();
    private static final List<Use> USES = new ArrayList<>();

    /** A constant of type {@link Priority}. */
    record Declaration(Class<?> holder, String name, Priority priority) {
        @Override
        public String toString() {
            return holder.getSimpleName() + "." + name;
        }
    }

    /** A class's reference to a field, method or constructor. */
    private record Use(Class<?> user, String target, String member) {
        boolean of(Class<?> type) {
            return target.equals(type.getName());
        }
    }

    static {
        try {
            readClasses();
        } catch (IOException | ReflectiveOperationException | URISyntaxException e) {
            throw new IllegalStateException("cannot read the pipeline's classes", e);
        }
    }

    private static void readClasses() throws IOException, ReflectiveOperationException, URISyntaxException {
        Path classes = Path.of(Pipeline.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (Stream<Path> files = Files.walk(classes.resolve(ROOT.replace('.', '/')))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                read(ClassFile.of().parse(file));
            }
        }
    }

    private static void read(ClassModel model) throws ReflectiveOperationException {
        Class<?> type = Class.forName(model.thisClass().asInternalName().replace('/', '.'));
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry member) {
                USES.add(new Use(
                        type,
                        member.owner().asInternalName().replace('/', '.'),
                        member.name().stringValue()));
            }
        }
        // The class file has the fields in the order of the source.
        for (var declared : model.fields()) {
            Field field = type.getDeclaredField(declared.fieldName().stringValue());
            if (Modifier.isStatic(field.getModifiers()) && field.getType() == Priority.class) {
                field.setAccessible(true);
                DECLARATIONS.add(new Declaration(type, field.getName(), (Priority) field.get(null)));
            }
        }
    }

    /** Returns the package of a feature, relative to the pipeline's. */
    static String packageOf(Feature feature) {
        return feature.name().replace("_", "").toLowerCase(Locale.ROOT);
    }

    private static String ownerPackage(Feature feature) {
        return ROOT + "." + packageOf(feature);
    }

    static List<Declaration> declarationsOf(PipelineTable table) {
        return DECLARATIONS.stream()
                .filter(declared -> declared.priority.table() == table)
                .toList();
    }

    private static Set<String> users(Predicate<Use> selected, Function<Class<?>, String> name) {
        return USES.stream()
                .filter(selected)
                .map(use -> name.apply(use.user))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void eachTableDeclaresItsPrioritiesInOneClassOfItsName() {
        for (PipelineTable table : PipelineTable.values()) {
            String expected = Stream.of(table.name().split("_"))
                    .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining("", "", "Priority"));
            assertEquals(
                    List.of(expected),
                    declarationsOf(table).stream()
                            .map(Declaration::holder)
                            .distinct()
                            .map(Class::getSimpleName)
                            .toList());
        }
    }

    @Test
    void onlyTheOwnerCanUseATableThatIsNotShared() {
        for (Declaration declared : DECLARATIONS) {
            if (!declared.holder.getPackageName().equals(SHARED)) {
                assertEquals(
                        ownerPackage(declared.priority.table().owner()),
                        declared.holder.getPackageName(),
                        declared + " belongs in its owner's package or in " + SHARED);
                assertFalse(
                        Modifier.isPublic(declared.holder.getModifiers()),
                        declared + ": to share the table, move the class to " + SHARED);
            }
        }
    }

    @Test
    void sharedTableIsUsedByItsOwnerAndAnotherPackage() {
        for (Declaration declared : DECLARATIONS) {
            if (declared.holder.getPackageName().equals(SHARED)) {
                Set<String> packages =
                        users(use -> use.of(declared.holder) && use.user != declared.holder, Class::getPackageName);
                assertTrue(
                        packages.size() > 1
                                && packages.contains(
                                        ownerPackage(declared.priority.table().owner())),
                        declared.holder.getSimpleName() + " is used by " + packages);
            }
        }
    }

    @Test
    void onlyTheOwnerInstallsItsTables() {
        for (Feature feature : Feature.values()) {
            assertEquals(
                    Set.of(ownerPackage(feature)),
                    users(
                            use -> use.of(Feature.class)
                                    && use.member.equals(feature.name())
                                    && use.user != Feature.class
                                    && use.user != PipelineTable.class,
                            Class::getPackageName),
                    "the packages that name " + feature);
        }
    }

    @Test
    void noFlowIsBuiltFromABareNumber() {
        assertEquals(
                Set.of("PipelineTable", "Priority"),
                users(use -> use.of(FlowKey.class) && use.member.equals("<init>"), Class::getSimpleName),
                "get a flow's key from Priority.key");
        Set<String> creators = users(
                use -> use.of(Priority.class)
                        && List.of("of", "range", "<init>").contains(use.member),
                Class::getSimpleName);
        DECLARATIONS.forEach(declared -> creators.remove(declared.holder.getSimpleName()));
        assertEquals(Set.of("Priority"), creators, "declare the priority in its table's class");
    }

    @Test
    void prioritiesAreListedFromTheHighestAndRangesContainNoOther() {
        for (PipelineTable table : PipelineTable.values()) {
            List<Declaration> declared = declarationsOf(table);
            for (int i = 1; i < declared.size(); i++) {
                Priority higher = declared.get(i - 1).priority;
                Priority lower = declared.get(i).priority;
                assertTrue(
                        lower.value() + lower.levels() <= higher.value()
                                || (lower.levels() == 1 && lower.equals(higher)),
                        declared.get(i) + " must be below " + declared.get(i - 1));
            }
        }
    }

    /** The overlap test can only check the flows that the generator brings about. */
    @Test
    void generatedIntentsUseEveryDeclaredPriorityAndNoOther() {
        Set<FlowKey> used = new HashSet<>();
        IntStream.range(0, FlowOverlapTest.SEEDS)
                .mapToObj(RandomIntents::of)
                .flatMap(intent -> Pipeline.flows(intent).stream())
                .forEach(flow ->
                        used.add(new FlowKey(flow.key().table(), flow.key().priority(), Match.of())));

        assertEquals(
                List.of(),
                DECLARATIONS.stream()
                        // The flows of these tables are no part of an intent.
                        .filter(declared ->
                                !FlowKey.isTransient(declared.priority.table().id()))
                        .filter(declared -> used.stream().noneMatch(declared.priority::contains))
                        .toList(),
                "extend RandomIntents, or delete these priorities");
        Stream.of(PipelineTable.values()).map(PipelineTable::missKey).forEach(used::remove);
        used.removeIf(key -> DECLARATIONS.stream().anyMatch(declared -> declared.priority.contains(key)));
        assertEquals(Set.of(), used, "undeclared priorities");
    }

    @Test
    void computedPriorityCannotLeaveItsRange() {
        Priority range = Priority.range(PipelineTable.INGRESS, 100, 2);

        assertEquals(Priority.of(PipelineTable.INGRESS, 101), range.plus(1));
        assertThrows(IllegalArgumentException.class, () -> range.plus(2));
        assertThrows(IllegalArgumentException.class, () -> range.plus(-1));
    }
}
