package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.net.Cidr;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Applies and validates the prefix list edits of one transaction. */
final class PrefixListEdits {
    private final ConfigTransaction transaction;
    private final Model before;
    private final SortedMap<String, Integer> created = new TreeMap<>();
    private final SortedSet<String> deleted = new TreeSet<>();
    private final SortedMap<Integer, ObjectRef> grown = new TreeMap<>();
    private IdMap<PrefixList> lists;

    PrefixListEdits(ConfigTransaction transaction, Model before) {
        this.transaction = transaction;
        this.before = before;
        this.lists = before.prefixLists();
    }

    /** Returns the lists with all edits so far. */
    IdMap<PrefixList> lists() {
        return lists;
    }

    private Optional<PrefixList> find(String name) {
        return Optional.ofNullable(created.get(name))
                .or(() -> before.prefixList(name).map(PrefixList::id))
                .flatMap(lists::find);
    }

    Outcome create(PrefixList list) {
        if (find(list.name()).isPresent()) {
            return Rejections.exists("prefix_list.name", ObjectRef.prefixList(list.name()));
        }
        OptionalInt id = transaction.takePrefixListId();
        if (id.isEmpty()) {
            return Rejections.idsExhausted("prefix_list");
        }
        created.put(list.name(), id.getAsInt());
        grown.put(id.getAsInt(), reference(list.name()));
        return put(list.withId(id.getAsInt()));
    }

    /** Ignoring a missing entry would let an operator believe that an address inside a wider prefix was removed. */
    Outcome update(Command.UpdatePrefixList update) {
        return edit(update.name(), list -> {
            Optional<Cidr> missing =
                    update.remove().minus(list.prefixes()).stream().findFirst();
            if (missing.isPresent()) {
                String overlap = list.prefixes()
                        .match(missing.get().network())
                        .map(": it overlaps the entry %s, and only whole entries can be removed"::formatted)
                        .orElse("");
                return new Rejected(
                        Outcome.Cause.NOT_FOUND,
                        "remove",
                        "%s has no entry %s%s".formatted(describe(list.name()), missing.get(), overlap));
            }
            if (update.add().size() > update.remove().size()) {
                grown.put(list.id(), reference(list.name()));
            }
            return put(list.withPrefixes(list.prefixes().minus(update.remove()).plus(update.add())));
        });
    }

    Outcome setLabels(String name, Labels labels) {
        return edit(name, list -> put(list.withMeta(list.meta().withLabels(labels))));
    }

    Outcome delete(String name) {
        return edit(name, list -> {
            lists = lists.without(list.id());
            deleted.add(name);
            return Edits.success(list.id());
        });
    }

    private Outcome edit(String name, Function<PrefixList, Outcome> change) {
        return find(name)
                .map(change)
                .orElseGet(() -> Rejections.notFound("prefix_list.name", ObjectRef.prefixList(name)));
    }

    private Outcome put(PrefixList list) {
        lists = lists.with(list.id(), list);
        return Edits.success(list.id());
    }

    /** Returns the first list that is too large, or that a listener names although it does not exist. */
    Optional<ValidationError> validate(Model next) {
        int total = grown.isEmpty()
                ? 0
                : lists.values().stream()
                        .mapToInt(list -> list.prefixes().size())
                        .sum();
        return transaction
                .firstError(grown, lists, list -> checkSize(list, total))
                .or(() -> checkDeleted(next))
                .or(() ->
                        transaction.firstError(transaction.touched().listeners, next.listeners(), this::checkListener));
    }

    private static Optional<Rejected> checkSize(PrefixList list, int total) {
        if (list.prefixes().size() > PrefixList.SIZE_MAX) {
            return Optional.of(Rejections.limit(
                    "prefix_list.prefixes",
                    "%s would have %d prefixes, at most %d are allowed: merge them into wider prefixes"
                            .formatted(describe(list.name()), list.prefixes().size(), PrefixList.SIZE_MAX)));
        }
        return total <= PrefixList.TOTAL_MAX
                ? Optional.empty()
                : Optional.of(Rejections.limit(
                        "prefix_list.prefixes",
                        "all prefix lists would have %d prefixes together, at most %d are allowed: let listeners share lists, or delete unused ones"
                                .formatted(total, PrefixList.TOTAL_MAX)));
    }

    private Optional<ValidationError> checkDeleted(Model next) {
        if (deleted.isEmpty()) {
            return Optional.empty();
        }
        return next.listeners().values().stream()
                .flatMap(listener -> listener.prefixLists()
                        .filter(name -> deleted.contains(name) && find(name).isEmpty())
                        .map(name -> new ValidationError(
                                reference(name),
                                Rejections.inUse(describe(name), "listener '%s'".formatted(listener.name())))))
                .findFirst();
    }

    private Optional<Rejected> checkListener(Listener listener) {
        return checkExists("listener.allow_list", listener.allowList())
                .or(() -> checkExists("listener.deny_list", listener.denyList()));
    }

    private Optional<Rejected> checkExists(String field, Optional<String> list) {
        return list.filter(name -> find(name).isEmpty())
                .map(name -> Rejections.notFound(field, ObjectRef.prefixList(name)));
    }

    private static ObjectRef reference(String name) {
        return new ObjectRef(ObjectKind.PREFIX_LIST, name);
    }

    private static String describe(String name) {
        return "prefix list '%s'".formatted(name);
    }
}
