package io.quorumlb.verify.arch;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The shipped classes, without generated ones, and the test classes. */
final class ProductClasses {
    /** The package prefix of the generated protobuf classes. */
    private static final String GENERATED = PackageTable.ROOT + "proto.";

    /** The nested type that marks a generated record builder. */
    private static final String BUILDER_SUFFIX = "$With";

    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.quorumlb");

    private ProductClasses() {}

    static JavaClasses all() {
        return ALL;
    }

    static List<JavaClass> classes() {
        return ALL.stream()
                .filter(type -> !type.getPackageName().startsWith(GENERATED))
                .filter(type -> !ALL.contain(topLevel(type).getName() + BUILDER_SUFFIX))
                .filter(type -> !type.getSimpleName().equals("package-info"))
                .toList();
    }

    static List<JavaClass> pure() {
        return classes().stream()
                .filter(type -> PackageTable.isPure(packageOf(type)))
                .toList();
    }

    /** Returns the test classes of every module that has been built. */
    static Collection<JavaClass> tests() {
        return Tests.ALL;
    }

    /** Imports the test classes on first use. */
    private static final class Tests {
        static final Collection<JavaClass> ALL = read();

        private static Collection<JavaClass> read() {
            try (Stream<Path> modules = Files.walk(Repository.ROOT, 2)) {
                List<Path> built = modules.map(module -> module.resolve("target/test-classes"))
                        .filter(Files::isDirectory)
                        .toList();
                return new ClassFileImporter()
                        .importPaths(built).stream()
                                .filter(type ->
                                        ours(type) && !type.getPackageName().endsWith(".jmh_generated"))
                                .toList();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot list the modules", e);
            }
        }
    }

    /** Returns the package without the root: {@code node.core}. */
    static String packageOf(JavaClass type) {
        String name = type.getPackageName();
        return name.startsWith(PackageTable.ROOT) ? name.substring(PackageTable.ROOT.length()) : name;
    }

    static boolean ours(JavaClass type) {
        return type.getPackageName().startsWith(PackageTable.ROOT);
    }

    static Stream<JavaClass> targets(JavaClass type) {
        return type.getDirectDependenciesFromSelf().stream()
                .map(Dependency::getTargetClass)
                .map(JavaClass::getBaseComponentType)
                .filter(target -> !target.isPrimitive());
    }

    /**
     * Returns the parameter and return types of called methods. A value that is only passed on leaves no other
     * dependency.
     */
    static Stream<JavaClass> passed(JavaClass type) {
        return type.getCodeUnitAccessesFromSelf().stream()
                .map(JavaCodeUnitAccess::getTarget)
                .flatMap(called ->
                        Stream.concat(Stream.of(called.getRawReturnType()), called.getRawParameterTypes().stream()))
                // ArchUnit does not resolve an array of a class that it has not imported.
                .filter(passed ->
                        !passed.isArray() || passed.tryGetComponentType().isPresent())
                .map(JavaClass::getBaseComponentType);
    }

    static JavaClass topLevel(JavaClass type) {
        JavaClass top = type;
        while (top.getEnclosingClass().isPresent()) {
            top = top.getEnclosingClass().get();
        }
        return top;
    }
}
