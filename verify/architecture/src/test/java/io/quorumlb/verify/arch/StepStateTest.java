package io.quorumlb.verify.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the tasks of a node step propose through one class and write only their own state. */
@Tag("slow")
// The first test imports every class of the product, which takes minutes on a busy host.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class StepStateTest {
    private static final String STATE = PackageTable.ROOT + "node.core.state.";

    private final JavaClass context = ProductClasses.all().get(STATE + "StepContext");
    private final SortedMap<String, SortedSet<String>> owners = StateOwners.byMethod();

    @Test
    void onlyProposalsEmitsAProposal() {
        assertEquals(
                Set.of("Proposals"),
                callers(call -> call.getTargetOwner().getName().equals(STATE + "NodeEffect$Propose")
                        && call.getName().equals("<init>")),
                "a task proposes with Proposals.propose");
    }

    @Test
    void contextExposesNoFieldButTheTime() {
        assertEquals(
                List.of("now [PUBLIC, FINAL]"),
                context.getFields().stream()
                        .filter(field -> !field.getModifiers().contains(JavaModifier.PRIVATE))
                        .filter(field -> !field.getModifiers().contains(JavaModifier.SYNTHETIC))
                        .map(field -> field.getName() + " " + new TreeSet<>(field.getModifiers()))
                        .toList());
    }

    @Test
    void everyWritingMethodHasOwners() {
        assertEquals(
                List.of(),
                context.getMethods().stream()
                        .filter(method -> !method.getModifiers().contains(JavaModifier.PRIVATE) && writes(method))
                        .map(JavaMethod::getName)
                        .filter(name -> !owners.containsKey(name) && !StateOwners.OPEN.contains(name))
                        .sorted()
                        .toList(),
                "these methods of StepContext need a row in StateOwners");
    }

    private static boolean writes(JavaMethod method) {
        return method.getRawReturnType().isEquivalentTo(void.class)
                || method.getFieldAccesses().stream()
                        .anyMatch(access -> access.getAccessType() == JavaFieldAccess.AccessType.SET);
    }

    @Test
    void writingMethodsAreCalledByExactlyTheirOwners() {
        SortedMap<String, String> wrong = new TreeMap<>();
        owners.forEach((method, expected) -> {
            SortedSet<String> actual = callers(call ->
                    call.getTargetOwner().equals(context) && call.getName().equals(method));
            if (!actual.equals(expected)) {
                wrong.put(method, "owned by %s, called by %s".formatted(expected, actual));
            }
        });
        assertEquals(new TreeMap<>(), wrong, "to change another task's state, call a method of that task");
    }

    /** For example, the owner of {@code setDatapath} must not replace the connection table within that record. */
    @Test
    void nestedPartIsNotReplacedThroughItsEnclosingRecord() {
        SortedMap<String, SortedSet<String>> wrong = new TreeMap<>();
        for (JavaMethod setter : context.getMethods()) {
            if (!setter.getName().startsWith("set")) {
                continue;
            }
            for (var copy : setter.getMethodCallsFromSelf()) {
                JavaClass record = copy.getTargetOwner();
                if (record.isRecord() && copy.getTarget().getRawReturnType().equals(record)) {
                    String name = copy.getTarget().getFullName();
                    SortedSet<String> others =
                            callers(call -> call.getTargetOwner().equals(record)
                                    && call.getTarget().getFullName().equals(name));
                    others.removeAll(owners.getOrDefault(setter.getName(), new TreeSet<>()));
                    others.removeAll(List.of(context.getSimpleName(), record.getSimpleName()));
                    // The reset for a new term copies the records that it contains.
                    others.remove("LeaderTaskState");
                    if (!others.isEmpty()) {
                        wrong.put(name, others);
                    }
                }
            }
        }
        assertEquals(new TreeMap<>(), wrong, "these classes replace a part that has its own setter in StepContext");
    }

    /** Returns the simple names of the top-level classes that make such a call, or refer to its target. */
    private static SortedSet<String> callers(Predicate<JavaCodeUnitAccess<?>> selected) {
        return Calls.ALL.stream()
                .filter(selected)
                .map(JavaAccess::getOriginOwner)
                .map(type -> ProductClasses.topLevel(type).getSimpleName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The product's calls into the node's core, collected on first use. */
    private static final class Calls {
        static final List<JavaCodeUnitAccess<?>> ALL = ProductClasses.classes().stream()
                .flatMap(Calls::of)
                .filter(call -> ProductClasses.packageOf(call.getTargetOwner()).startsWith("node.core"))
                .toList();

        private static Stream<JavaCodeUnitAccess<?>> of(JavaClass type) {
            return type.getCodeUnitAccessesFromSelf().stream();
        }
    }
}
