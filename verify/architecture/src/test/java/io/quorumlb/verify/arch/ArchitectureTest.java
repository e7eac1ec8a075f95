package io.quorumlb.verify.arch;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the core is pure and that package dependencies follow {@link PackageTable}. */
@Tag("slow")
// The first test imports every class of the product, which takes minutes on a busy host.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ArchitectureTest {
    private static final List<String> PURE_JDK = List.of(
            "java.lang",
            "java.util",
            "java.util.function",
            "java.util.stream",
            "java.time",
            "java.security",
            "java.nio.charset");

    /** Deterministic classes in packages that also do I/O or depend on the platform. */
    private static final List<String> PURE_JDK_CLASSES =
            List.of("java.net.Inet4Address", "java.net.Inet6Address", "java.nio.ByteBuffer", "java.util.zip.CRC32");

    /** Packages that the compiler uses for lambdas, records and pattern switches. */
    private static final List<String> COMPILER = List.of("java.lang.invoke", "java.lang.runtime");

    private static final List<String> ANNOTATIONS = List.of("org.jspecify.annotations", "java.lang.annotation");

    private static final Pattern NONDETERMINISTIC = Pattern.compile(
            "java\\.lang\\.(System\\.(currentTimeMillis|nanoTime"
                    + "|getenv|getProperty|getProperties|identityHashCode)|Math\\.random|Runtime\\..*|Thread.*|Process.*)"
                    + "|java\\.util\\.(Random|SplittableRandom|Timer|UUID\\.randomUUID|Locale\\.getDefault).*"
                    + "|java\\.time\\.(Clock\\..*|.*\\.now)|java\\.security\\.SecureRandom.*|java\\.time\\.ZoneId\\.systemDefault");

    private static final Pattern UNORDERED =
            Pattern.compile("java\\.util\\.(Set|Map)\\.(of|ofEntries|copyOf)|.*Collectors\\.toUnmodifiable(Set|Map)");

    private static final SortedSet<String> PORTS = new TreeSet<>(List.of(
            "io.quorumlb.consensus.log.ReplicatedLog",
            "io.quorumlb.ovs.connection.SweepRules",
            "io.quorumlb.ovs.install.ClientTable",
            "io.quorumlb.ovs.install.ConnectionTable",
            "io.quorumlb.ovs.install.Datapath",
            "io.quorumlb.ovs.install.SlotMarks",
            "io.quorumlb.ovs.install.NatSwitch",
            "io.quorumlb.ovs.sourcenat.NatReplicator$Transfer",
            "io.quorumlb.ovs.sourcenat.table.NatTable",
            "io.quorumlb.ovs.sourcenat.table.NatTable$Listing",
            "io.quorumlb.node.announce.Announcer",
            "io.quorumlb.node.cli.DevMode",
            "io.quorumlb.node.peer.SourceNatTable",
            "io.quorumlb.node.shell.TakeoverPort",
            "io.quorumlb.lbctl.output.View",
            "io.quorumlb.lbctl.run.Screen",
            "io.quorumlb.lbctl.session.LiveView",
            "io.quorumlb.lbctl.session.SessionCommand",
            "io.quorumlb.lbctl.session.WriteCommand",
            "io.quorumlb.simulated.log.Applier",
            "io.quorumlb.simulated.log.ReplicaNetwork",
            "io.quorumlb.simulated.log.VirtualTime"));

    /** Classes that META-INF/services or logback.xml load by name, or that our replacement of a Ratis class calls. */
    private static final SortedSet<String> PROVIDERS = new TreeSet<>(List.of(
            "io.quorumlb.consensus.raft.RaftMetrics",
            "io.quorumlb.consensus.raft.MetaFiles",
            "io.quorumlb.consensus.raft.VoteFile",
            "io.quorumlb.node.dev.DevProgram",
            "io.quorumlb.node.runtime.LogQuota"));

    /** Classes of which other packages use only constants. The compiler inlines those, so ArchUnit sees no use. */
    private static final List<String> CONSTANTS = List.of(
            "io.quorumlb.linux.Errno",
            "io.quorumlb.net.BalancedPackets",
            "io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout");

    private static final Pattern VAGUE_NAMES =
            Pattern.compile(".*(Impl|(?<!Key|Trust|TrustAll)Manager|Helper|Utils?|Base)|Abstract.*");

    private static void assertNone(String rule, Stream<String> violations) {
        assertEquals(List.of(), violations.distinct().sorted().toList(), rule);
    }

    private static String at(JavaClass type, Object what) {
        return type.getName().substring(PackageTable.ROOT.length()) + ": " + what;
    }

    @Test
    void everyPackageHasARowAndEveryRowAPackage() {
        SortedSet<String> packages = new TreeSet<>();
        ProductClasses.classes().forEach(type -> packages.add(ProductClasses.packageOf(type)));
        assertEquals(new TreeSet<>(PackageTable.rows().keySet()), packages);
    }

    @Test
    void packagesUseOnlyTheirListedDependencies() {
        assertNone(
                "a package may use only the dependencies in its PackageTable row",
                ProductClasses.classes().stream()
                        .flatMap(type -> ProductClasses.targets(type)
                                .filter(target -> !allowed(type, target))
                                .map(target -> at(type, target.getName()))));
    }

    private static boolean allowed(JavaClass type, JavaClass target) {
        String own = ProductClasses.packageOf(type);
        PackageTable.Row row = PackageTable.rows().get(own);
        String used = target.getPackageName();
        if (row == null || ANNOTATIONS.contains(used)) {
            return true;
        }
        if (ProductClasses.ours(target)) {
            String name = ProductClasses.packageOf(target);
            return name.equals(own) || row.everything() || row.uses(name);
        }
        if (row.pure()) {
            return PURE_JDK.contains(used)
                    || PURE_JDK_CLASSES.contains(target.getName())
                    || COMPILER.contains(used)
                    || row.libraries().contains(used);
        }
        boolean jdk = used.startsWith("java.") || used.startsWith("javax.");
        return jdk || row.libraries().stream().anyMatch(prefix -> used.equals(prefix) || used.startsWith(prefix + "."));
    }

    @Test
    void foreignMemoryOnlyInLinuxAndProcessesOnlyInCommands() {
        // A running controller uses neither.
        List<String> starters = List.of(
                "io.quorumlb.node.setup.Systemctl",
                "io.quorumlb.node.cli.FirewallCommand",
                "io.quorumlb.lbctl.run.Terminal",
                "io.quorumlb.lbctl.deploy.ExternalCommand");
        assertNone(
                "only the linux packages use foreign memory, and only Systemctl, FirewallCommand, Terminal and"
                        + " ExternalCommand start processes",
                ProductClasses.classes().stream()
                        .flatMap(type -> ProductClasses.targets(type)
                                .map(JavaClass::getName)
                                .filter(name -> (name.startsWith("java.lang.ProcessBuilder")
                                                && !starters.contains(type.getName()))
                                        || (name.startsWith("java.lang.foreign.") && !isLinux(type)))
                                .map(name -> at(type, name))));
    }

    @Test
    void libcAndNetlinkAreUsedOnlyInLinux() {
        assertNone(
                "only the linux packages call the C library and exchange netlink messages",
                ProductClasses.classes().stream()
                        .filter(type -> !isLinux(type))
                        .flatMap(type -> ProductClasses.targets(type)
                                .map(JavaClass::getName)
                                .filter(name -> name.equals("io.quorumlb.linux.Libc")
                                        || name.startsWith("io.quorumlb.linux.netlink."))
                                .map(name -> at(type, name))));
    }

    private static boolean isLinux(JavaClass type) {
        return type.getName().startsWith("io.quorumlb.linux.");
    }

    @Test
    void purePackagesUseNoClockRandomnessThreadOrEnvironment() {
        assertNone("pure packages use no clock, randomness, threads or environment", calls(NONDETERMINISTIC));
    }

    @Test
    void purePackagesBuildNoCollectionsWhoseOrderDiffersBetweenProcesses() {
        assertNone(
                "pure packages need a deterministic order: use TreeMap, TreeSet or List with Collections.unmodifiable*",
                calls(UNORDERED));
    }

    private static Stream<String> calls(Pattern forbidden) {
        return ProductClasses.pure().stream()
                .flatMap(type -> type.getAccessesFromSelf().stream()
                        .map(ArchitectureTest::called)
                        .filter(forbidden.asMatchPredicate())
                        .map(name -> at(type, name)));
    }

    private static String called(JavaAccess<?> access) {
        return access.getTargetOwner().getName() + "." + access.getTarget().getName();
    }

    @Test
    void interfacesAreSealedExceptThePorts() {
        assertNone(
                "interfaces are sealed, except the ports and callbacks outside the core",
                ProductClasses.classes().stream()
                        .filter(type -> type.isInterface() && !type.isAnnotation())
                        .filter(type -> !PORTS.contains(type.getName()))
                        .filter(type -> PackageTable.isPure(ProductClasses.packageOf(type))
                                || (isPublic(type) && !isCallback(type)))
                        .filter(type -> !type.reflect().isSealed())
                        .map(JavaClass::getName));
    }

    private static boolean isCallback(JavaClass type) {
        return type.getMethods().stream()
                        .filter(method -> method.getModifiers().contains(JavaModifier.ABSTRACT))
                        .count()
                == 1;
    }

    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC);
    }

    @Test
    void thereAreNoPackageCycles() {
        slices().matching("io.quorumlb.(**)").should().beFreeOfCycles().check(ProductClasses.all());
    }

    /** An import for a Javadoc link leaves no trace in the bytecode, but an IDE and a reader follow it. */
    @Test
    void noPackageImportsOneThatUsesIt() throws IOException {
        var packageOfImport =
                Pattern.compile("^import (?:static )?(io\\.quorumlb(?:\\.[a-z0-9]+)*)\\.[A-Z]", Pattern.MULTILINE);
        SortedMap<String, SortedSet<String>> imports = new TreeMap<>();
        for (Path file : SourceFiles.matching(".*/src/main/java/.*\\.java")) {
            String own = file.toString()
                    .replaceFirst(".*/src/main/java/(.*)/[^/]+", "$1")
                    .replace('/', '.');
            packageOfImport
                    .matcher(Files.readString(file))
                    .results()
                    .map(found -> found.group(1))
                    .filter(other -> !other.equals(own))
                    .forEach(imports.computeIfAbsent(own, _ -> new TreeSet<>())::add);
        }
        // Removing the packages without imports, again and again, leaves those that lead to a cycle.
        while (imports.values().removeIf(used -> used.stream().noneMatch(imports::containsKey))) {
            imports.values().forEach(used -> used.retainAll(imports.keySet()));
        }
        assertNone(
                "the imports of these packages lead to a cycle",
                imports.entrySet().stream().map(String::valueOf));
    }

    @Test
    void thereAreNoClassInitializationCycles() {
        var initializers = new InitializerGraph(ProductClasses.classes());
        assertNone(
                "cyclic static initialisation reads null fields or deadlocks",
                ProductClasses.classes().stream().flatMap(type -> initializers.findCycle(type).stream()));
    }

    @Test
    void aPublicTypeIsUsedByAnotherPackage() {
        SortedSet<String> used = new TreeSet<>(CONSTANTS);
        Stream.concat(ProductClasses.classes().stream(), ProductClasses.tests().stream())
                .forEach(type -> Stream.concat(ProductClasses.targets(type), ProductClasses.passed(type))
                        .filter(ProductClasses::ours)
                        .filter(target -> !target.getPackageName().equals(type.getPackageName()))
                        .forEach(target ->
                                used.add(ProductClasses.topLevel(target).getName())));
        assertNone(
                "these types can be package-private",
                ProductClasses.classes().stream()
                        .filter(type -> type.isTopLevelClass() && isPublic(type))
                        .filter(type -> !used.contains(type.getName()) && !PROVIDERS.contains(type.getName()))
                        .filter(type ->
                                type.tryGetMethod("main", String[].class).isEmpty())
                        .map(JavaClass::getName));
    }

    @Test
    void staticFieldsAreFinalAndThreadLocalsAreNotUsed() {
        assertNone("static fields are final", fields(field -> isMutableStatic(field)));
        assertNone("no ThreadLocal", fields(field -> field.getRawType().isAssignableTo(ThreadLocal.class)));
        assertNone(
                "records hold no arrays",
                fields(field -> field.getOwner().isRecord()
                        && !field.getModifiers().contains(JavaModifier.STATIC)
                        && field.getRawType().isArray()));
    }

    private static boolean isMutableStatic(JavaField field) {
        return field.getModifiers().contains(JavaModifier.STATIC)
                && !field.getModifiers().contains(JavaModifier.FINAL);
    }

    private static Stream<String> fields(Predicate<JavaField> wrong) {
        return ProductClasses.classes().stream()
                .flatMap(type -> type.getFields().stream()
                        .filter(field -> !field.getModifiers().contains(JavaModifier.SYNTHETIC))
                        .filter(wrong)
                        .map(field -> at(type, field.getName())));
    }

    @Test
    void namesAreNotVague() {
        assertNone(
                "these names are too vague",
                ProductClasses.classes().stream()
                        .filter(type ->
                                VAGUE_NAMES.matcher(type.getSimpleName()).matches()
                                        || Arrays.stream(type.getPackageName().split("\\."))
                                                .anyMatch(part -> part.equals("common") || part.equals("util")))
                        .map(JavaClass::getName));
    }

    @Test
    void testsNeitherSleepNorMockNorAreDisabled() {
        var tests = ProductClasses.tests();
        assertTrue(tests.stream().anyMatch(type -> type.getName().equals(ArchitectureTest.class.getName())));
        assertNone(
                "tests do not sleep",
                tests.stream()
                        .flatMap(type -> type.getAccessesFromSelf().stream()
                                .filter(access -> access.getTarget().getName().equals("sleep")
                                        && (access.getTargetOwner().isEquivalentTo(Thread.class)
                                                || access.getTargetOwner().isAssignableTo(TimeUnit.class)))
                                .map(access -> at(type, "sleeps"))));
        assertNone(
                "tests use no mocking library and no @Disabled",
                tests.stream()
                        .flatMap(type -> ProductClasses.targets(type)
                                .map(JavaClass::getName)
                                .filter(name -> name.startsWith("org.mockito.")
                                        || name.startsWith("org.easymock.")
                                        || name.equals("org.junit.jupiter.api.Disabled"))
                                .map(name -> at(type, name))));
    }
}
