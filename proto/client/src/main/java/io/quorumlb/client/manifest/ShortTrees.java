package io.quorumlb.client.manifest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.service.PortMap;
import io.quorumlb.service.ServiceTemplate;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts messages to maps, lists and scalars in the spellings that a person would write ({@link Shorthands}). */
final class ShortTrees {
    private static final List<Map.Entry<String, Long>> UNITS =
            List.of(Map.entry("h", 3_600_000L), Map.entry("m", 60_000L), Map.entry("s", 1_000L), Map.entry("ms", 1L));

    private ShortTrees() {}

    /** Returns a service with its most important keys first. */
    static Map<String, Object> of(ServiceTemplate service) {
        Map<String, Object> listener = of(service.listener());
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("name", service.listener().getName());
        tree.put("vip", vip(service.listener()));
        if (!service.protocols().equals(List.of(Protocol.PROTOCOL_TCP))) {
            tree.put(
                    ServiceKeys.PROTOCOL,
                    service.protocols().stream()
                            .map(protocol -> ScalarText.shortName(protocol.getValueDescriptor()))
                            .collect(Collectors.joining(",")));
        }
        if (!service.members().isEmpty() || !service.pool().hasDns()) {
            tree.put(
                    ServiceKeys.MEMBERS,
                    service.members().stream().map(ShortTrees::serviceMember).toList());
        }
        tree.putAll(of(service.pool().toBuilder().clearService().build()));
        if (service.pool().hasService()) {
            tree.put(ServiceKeys.CHECK_PORTS, service.pool().getService().getCheckPorts());
        }
        tree.putAll(listener);
        tree.put("vip", PortMap.vip(service.listener(), service.ports()));
        return tree;
    }

    private static Object serviceMember(Member member) {
        return member.toBuilder().clearName().clearAddress().build().getSerializedSize() > 0
                ? of(member)
                : (member.getName().isEmpty() ? "" : member.getName() + "=") + member.getAddress();
    }

    /** Returns the fields that are set, in the order of their declaration. */
    static Map<String, Object> of(Message message) {
        Message written = message instanceof Listener listener
                ? listener.toBuilder()
                        .setVip(vip(listener))
                        .clearPort()
                        .clearPortLast()
                        .clearAllPorts()
                        .build()
                : message;
        Map<FieldDescriptor, Object> fields = written.getAllFields();
        Map<String, Object> tree = new LinkedHashMap<>();
        written.getDescriptorForType().getFields().stream()
                .filter(fields::containsKey)
                .forEach(field -> put(tree, field, written.getField(field)));
        return tree;
    }

    private static String vip(Listener listener) {
        String address = listener.getVip().contains(":") ? "[" + listener.getVip() + "]" : listener.getVip();
        if (listener.getAllPorts()) {
            return address + ":all";
        }
        return listener.getPort() == 0
                ? listener.getVip()
                : address + ":" + listener.getPort()
                        + (listener.getPortLast() == 0 ? "" : "-" + listener.getPortLast());
    }

    private static void put(Map<String, Object> tree, FieldDescriptor field, Object value) {
        String key = field.getJsonName();
        if (key.endsWith("Millis") && value instanceof Integer millis) {
            tree.put(key.replace("Millis", ""), duration(Integer.toUnsignedLong(millis)));
        } else if (value instanceof ByteString bytes) {
            boolean text = bytes.isValidUtf8() && bytes.toStringUtf8().matches("[ -~\\r\\n\\t]*");
            tree.put(
                    key + (text ? "Text" : "Hex"),
                    text ? bytes.toStringUtf8() : HexFormat.of().formatHex(bytes.toByteArray()));
        } else if (field.isMapField()) {
            Map<String, Object> map = new TreeMap<>();
            for (Object item : (List<?>) value) {
                MapEntry<?, ?> entry = (MapEntry<?, ?>) item;
                map.put(entry.getKey().toString(), entry.getValue());
            }
            tree.put(key, map);
        } else {
            tree.put(key, value(value));
        }
    }

    private static Object duration(long millis) {
        return UNITS.stream()
                .filter(unit -> millis > 0 && millis % unit.getValue() == 0)
                .findFirst()
                .<Object>map(unit -> millis / unit.getValue() + unit.getKey())
                .orElse(0);
    }

    private static Object value(Object value) {
        return switch (value) {
            case List<?> values -> values.stream().map(ShortTrees::value).toList();
            case Gateway gateway
            when gateway.getAllFields().size() == 2 -> gateway.getNode() + "=" + gateway.getAddress();
            case HealthMonitor monitor
            when monitor.getAllFields().size() == 1 && monitor.getTypeValue() != 0 ->
                ScalarText.shortName(monitor.getType().getValueDescriptor());
            case Message part -> of(part);
            case EnumValueDescriptor constant -> ScalarText.shortName(constant);
            case Integer number -> Integer.toUnsignedLong(number);
            default -> value;
        };
    }
}
