package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.client.manifest.MessageReader.Entry;
import io.quorumlb.client.manifest.YamlNode.Mapping;
import io.quorumlb.client.manifest.YamlNode.Scalar;
import io.quorumlb.client.manifest.YamlNode.Sequence;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceDefaults;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.InlineLists;
import io.quorumlb.service.InvalidServiceException;
import io.quorumlb.service.ServiceTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads a manifest's {@code services} and adds the objects that they define. */
final class ServiceReader {
    /** Bounds the members and listeners of all services, which aliases and lists of ports multiply. */
    private static final int OBJECTS_MAX = 1 << 18;

    /** Bounds their size. Only a part of a file may be sent, so this exceeds the limit of a request. */
    private static final int EXPANDED_BYTES_MAX = 2 * ServiceTemplate.EXPANDED_BYTES_MAX;

    private static final Map<String, ManifestKey> LISTENER_SPELLINGS = ManifestKey.bySpelling(ServiceKeys.LISTENER);
    private static final Set<String> LISTENER_KEYS = LISTENER_SPELLINGS.keySet();
    private static final Set<String> POOL_KEYS =
            ManifestKey.bySpelling(ServiceKeys.POOL).keySet();
    private static final Set<String> MEMBER_KEYS =
            ManifestKey.bySpelling(ServiceKeys.MEMBER).keySet();
    private static final Set<String> MONITOR_KEYS = ManifestKey.bySpelling(
                    ManifestKey.of(HealthMonitor.getDescriptor()))
            .keySet();
    private static final FieldDescriptor PROTOCOL =
            Listener.getDescriptor().findFieldByNumber(Listener.PROTOCOL_FIELD_NUMBER);

    private final ManifestErrors errors;
    private final ObjectLines objects;
    private final MessageReader messages;
    private final ServiceDefaults.Builder derived = ServiceDefaults.newBuilder();
    private long objectCount;
    private long expandedBytes;

    /** A member as written, with its line and those of its fields. */
    private record WrittenMember(Member member, int line, Map<String, Integer> lines) {}

    ServiceReader(ManifestErrors errors, ObjectLines objects, MessageReader messages) {
        this.errors = errors;
        this.objects = objects;
        this.messages = messages;
    }

    /** Returns a request with the defaults of the services that were read. */
    ApplyRequest.Builder request() {
        ApplyRequest.Builder request = ApplyRequest.newBuilder();
        return derived.getServicesCount() == 0 ? request : request.setServiceDefaults(derived);
    }

    void read(YamlNode list, Site.Builder site) {
        List<YamlNode> items = messages.items(list, ServiceKeys.SERVICES);
        objectCount += items.stream().mapToLong(ServiceReader::countObjects).sum();
        if (objectCount > OBJECTS_MAX) {
            errors.add(
                    list.line(),
                    ServiceKeys.SERVICES,
                    "with their aliases expanded, the services have %d members and ports; the limit is %d: split the file"
                            .formatted(objectCount, OBJECTS_MAX));
            return;
        }
        for (int index = 0; index < items.size() && !errors.isFull(); index++) {
            String path = "%s[%d]".formatted(ServiceKeys.SERVICES, index);
            if (items.get(index) instanceof Mapping service) {
                Site objects = service(service, path).orElseGet(Site::getDefaultInstance);
                expandedBytes += objects.getSerializedSize();
                if (expandedBytes > EXPANDED_BYTES_MAX) {
                    errors.add(
                            service.line(),
                            path,
                            "with their aliases and labels expanded, the services so far take more than %d MiB: split the file, or use fewer labels"
                                    .formatted(EXPANDED_BYTES_MAX >> 20));
                    return;
                }
                site.mergeFrom(objects);
            } else {
                errors.add(items.get(index).line(), path, "expected an object with name, vip and members");
            }
        }
    }

    /** Counts the members and ports of a service and of the mappings that it merges, without reading them. */
    private static long countObjects(YamlNode service) {
        return switch (service) {
            case Scalar _ -> 0;
            case Sequence merged ->
                merged.items().stream().mapToLong(ServiceReader::countObjects).sum();
            case Mapping mapping ->
                mapping.entries().stream()
                        .mapToLong(entry -> switch (entry.key() instanceof Scalar key ? key.value() : "") {
                            case "<<" -> countObjects(entry.value());
                            case ServiceKeys.MEMBERS, ServiceKeys.PORTS, "vip" -> countItems(entry.value());
                            default -> 0;
                        })
                        .sum();
        };
    }

    private static long countItems(YamlNode value) {
        return switch (value) {
            case Scalar text ->
                1 + text.value().chars().filter(letter -> letter == ',').count();
            case Sequence list ->
                list.items().stream().mapToLong(ServiceReader::countItems).sum();
            case Mapping _ -> 1;
        };
    }

    /** Replaces each list of networks by the name of a prefix list, which it adds to the given ones. */
    private List<Entry> nameFilters(List<Entry> entries, Map<String, Entry> lists) {
        String service = only(entries, Set.of("name")).stream()
                .map(entry -> entry.value() instanceof Scalar text ? text.value() : "")
                .findFirst()
                .orElse("");
        Set<String> seen = new HashSet<>();
        List<Entry> named = new ArrayList<>();
        for (Entry entry : entries) {
            String suffix = ServiceKeys.FILTERS.get(
                    Objects.requireNonNull(LISTENER_SPELLINGS.get(entry.key().value()))
                            .field());
            boolean effective = suffix != null && seen.add(suffix);
            if (suffix != null && holdsNetworks(entry.value())) {
                named.add(new Entry(
                        entry.key(),
                        new Scalar(service + suffix, false, entry.value().line()),
                        entry.source()));
                if (effective) {
                    lists.put(service + suffix, entry);
                }
            } else {
                named.add(entry);
            }
        }
        return named;
    }

    private static boolean holdsNetworks(YamlNode value) {
        return value instanceof Sequence || (value instanceof Scalar text && InlineLists.holdsNetworks(text.value()));
    }

    /** A list of VIPs would otherwise get the advice for a value of the wrong type. */
    private List<Entry> withoutVipList(List<Entry> entries, String path) {
        List<Entry> kept = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.key().value().equals("vip")
                    && entry.value() instanceof Sequence list
                    && list.items().size() > 1) {
                errors.add(
                        list.line(),
                        path + ".vip",
                        "a service has one VIP, got a list: write several ports as '192.0.2.50:80,443', and one service for each further address");
            } else {
                kept.add(entry);
            }
        }
        return kept;
    }

    private Optional<Site> service(Mapping mapping, String path) {
        int earlierErrors = errors.count();
        List<Entry> entries = messages.entries(mapping, path);
        entries.stream().map(Entry::key).forEach(key -> checkKey(key, path));
        Listener.Builder listener = Listener.newBuilder();
        Pool.Builder pool = Pool.newBuilder();
        Map<String, Entry> filters = new TreeMap<>();
        Map<String, Integer> lines = new HashMap<>(messages.fields(
                listener, nameFilters(withoutVipList(only(entries, LISTENER_KEYS), path), filters), path));
        lines.putAll(messages.fields(pool, only(entries, POOL_KEYS), path));
        messages.entry(entries, ServiceKeys.CHECK_PORTS, path)
                .filter(entry -> !(entry.value() instanceof Scalar text && text.isNull()))
                .ifPresent(entry -> messages.fields(pool.getServiceBuilder(), List.of(entry), path));
        only(entries, Set.copyOf(ServiceKeys.OWN))
                .forEach(entry ->
                        lines.putIfAbsent(entry.key().value(), entry.key().line()));
        List<Protocol> protocols = messages.entry(entries, ServiceKeys.PROTOCOL, path)
                .map(entry -> protocols(entry.value(), path + ".protocol"))
                .orElse(List.of());
        List<String> ports = messages.entry(entries, ServiceKeys.PORTS, path)
                .map(entry -> texts(entry.value(), path + ".ports", "80 or 8000-8100"))
                .orElse(List.of());
        Optional<Entry> memberList = messages.entry(entries, ServiceKeys.MEMBERS, path);
        Optional<Entry> segment = messages.entry(entries, ServiceKeys.SEGMENT, path);
        List<WrittenMember> members =
                memberList.map(entry -> members(entry.value(), segment, path)).orElse(List.of());
        // A key that could not be read would be reported again, as missing.
        boolean complete = errors.count() == earlierErrors;
        if (complete && listener.getName().isEmpty()) {
            errors.add(mapping.line(), path, "name is missing: add for example 'name: web'");
        }
        if (complete && memberList.isEmpty() && !pool.hasDns()) {
            errors.add(mapping.line(), path, "members is missing: list the servers, set dns, or write 'members: []'");
        }
        try {
            ServiceTemplate service = ServiceTemplate.of(
                    listener.build(),
                    ports,
                    protocols,
                    pool.build(),
                    members.stream().map(WrittenMember::member).toList());
            Site expanded = service.expand();
            derived.mergeFrom(service.defaults(expanded));
            record(expanded, mapping.line(), lines, members);
            Site.Builder site = expanded.toBuilder();
            filters.forEach((name, entry) -> {
                PrefixList list = InlineLists.of(
                        name,
                        texts(entry.value(), path + "." + entry.key().value(), "198.51.100.0/24"),
                        listener.getLabelsMap());
                objects.addOfService(list, entry.key().line(), Map.of());
                site.addPrefixLists(list);
                derived.addPrefixLists(name);
            });
            return Optional.of(site.build());
        } catch (InvalidServiceException e) {
            if (complete) {
                report(e, path, mapping.line(), lines, members);
            }
            return Optional.empty();
        }
    }

    /** Reads a list of single values, or one of them. */
    private List<String> texts(YamlNode value, String path, String example) {
        List<String> texts = new ArrayList<>();
        for (YamlNode item : value instanceof Sequence list ? list.items() : List.of(value)) {
            if (item instanceof Scalar text) {
                texts.add(text.value());
            } else {
                errors.add(item.line(), path, "expected a single value such as " + example);
            }
        }
        return texts;
    }

    private static List<Entry> only(List<Entry> entries, Set<String> keys) {
        return entries.stream()
                .filter(entry -> keys.contains(entry.key().value()))
                .toList();
    }

    private void checkKey(Scalar key, String path) {
        String name = key.value();
        if (LISTENER_KEYS.contains(name) || POOL_KEYS.contains(name) || ServiceKeys.OWN.contains(name)) {
            return;
        }
        if (MONITOR_KEYS.contains(name) && !name.equals("address")) {
            errors.add(
                    key.line(),
                    path,
                    "'%1$s' belongs to the health check: write 'monitor: {%1$s: ...}'".formatted(name));
        } else if (name.matches("[0-9][0-9-]*")) {
            errors.add(
                    key.line(),
                    path,
                    "inside { }, the comma before %s ends the value: quote it, or write 'ports: [80, 443]'"
                            .formatted(name));
        } else if (name.equals("follow") || name.equals("pool")) {
            errors.add(
                    key.line(),
                    path,
                    "a service has its own pool and members: to use '%s', write this one under pools and listeners"
                            .formatted(name));
        } else {
            messages.rejectKey(
                    key,
                    path,
                    Stream.of(ServiceKeys.OWN, LISTENER_KEYS, POOL_KEYS)
                            .flatMap(keys -> keys.stream())
                            .toList(),
                    "valid fields: name, vip, protocol, members, segment, monitor and the other settings of a listener or a pool");
        }
    }

    private List<Protocol> protocols(YamlNode value, String path) {
        List<Protocol> protocols = new ArrayList<>();
        for (YamlNode item : value instanceof Sequence list ? list.items() : List.of(value)) {
            try {
                if (!(item instanceof Scalar names)) {
                    throw new IllegalArgumentException("expected tcp, udp, tcp,udp or any");
                }
                for (String name : names.value().split(",", -1)) {
                    protocols.add(Protocol.valueOf((EnumValueDescriptor) ScalarText.parse(PROTOCOL, name.strip())));
                }
            } catch (IllegalArgumentException e) {
                errors.add(item.line(), path, String.valueOf(e.getMessage()));
            }
        }
        protocols.removeIf(Protocol.PROTOCOL_UNSPECIFIED::equals);
        return protocols;
    }

    private List<WrittenMember> members(YamlNode list, Optional<Entry> segment, String service) {
        Member.Builder defaults = Member.newBuilder();
        Map<String, Integer> defaultLines =
                messages.fields(defaults, segment.stream().toList(), service);
        List<YamlNode> items = messages.items(list, service + ".members");
        List<WrittenMember> members = new ArrayList<>();
        for (int index = 0; index < items.size() && !errors.isFull(); index++) {
            String path = "%s.members[%d]".formatted(service, index);
            Member.Builder member = defaults.clone();
            Map<String, Integer> lines = new HashMap<>(defaultLines);
            YamlNode item = MessageReader.withoutBrackets(items.get(index));
            switch (item) {
                case Scalar text -> member.mergeFrom(ServiceTemplate.member(text.isNull() ? "" : text.value()));
                case Mapping mapping -> lines.putAll(member(member, mapping, path));
                case Sequence _ ->
                    errors.add(item.line(), path, "expected [NAME=]HOST[:PORT], or an object with address");
            }
            members.add(new WrittenMember(member.build(), item.line(), lines));
        }
        return members;
    }

    private Map<String, Integer> member(Member.Builder member, Mapping mapping, String path) {
        List<Entry> entries = messages.entries(mapping, path);
        entries.stream()
                .map(Entry::key)
                .filter(key -> !MEMBER_KEYS.contains(key.value()))
                .forEach(
                        key -> messages.rejectKey(
                                key,
                                path,
                                List.copyOf(MEMBER_KEYS),
                                "write NAME=HOST:PORT without spaces, or an object such as {name: a, address: 192.0.2.21:80, weight: 50}"));
        return messages.fields(member, only(entries, MEMBER_KEYS), path);
    }

    private void record(Site expanded, int line, Map<String, Integer> lines, List<WrittenMember> members) {
        objects.addOfService(expanded.getPools(0), line, lines);
        expanded.getListenersList().forEach(listener -> objects.addOfService(listener, line, lines));
        for (int index = 0; index < members.size(); index++) {
            objects.add(
                    expanded.getMembers(index),
                    members.get(index).line(),
                    members.get(index).lines());
        }
    }

    private void report(
            InvalidServiceException error,
            String path,
            int line,
            Map<String, Integer> lines,
            List<WrittenMember> members) {
        String message = String.valueOf(error.getMessage());
        switch (error.part()) {
            case NAME -> errors.add(line, path, message);
            case LABELS -> errors.add(lines.getOrDefault("labels", line), path + ".labels", message);
            case VIP -> errors.add(lines.getOrDefault("vip", line), path + ".vip", message);
            case PORTS -> {
                String key = lines.containsKey(ServiceKeys.PORTS) ? ServiceKeys.PORTS : "vip";
                errors.add(lines.getOrDefault(key, line), path + "." + key, message);
            }
            case PROTOCOL -> errors.add(lines.getOrDefault("protocol", line), path + ".protocol", message);
            case CHECKED_PORT -> errors.add(lines.getOrDefault("monitor", line), path + ".monitor.port", message);
            case MONITOR ->
                errors.add(
                        lines.getOrDefault("monitor", lines.getOrDefault("protocol", line)),
                        path + ".monitor",
                        message
                                + ": send a request with 'monitor: {payloadText: TEXT}' or 'monitor: {dnsName: NAME}', or"
                                + " check the members' TCP port with 'monitor: tcp'");
            case MEMBER ->
                errors.add(
                        members.get(error.member()).line(), "%s.members[%d]".formatted(path, error.member()), message);
        }
    }
}
