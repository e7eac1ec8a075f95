package io.quorumlb.lbctl.context;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings for connecting to a cluster, under the keys shared by options, environment variables and contexts. Holds
 * the paths of secrets, never the secrets.
 *
 * @param values the settings, by key from {@link #KEYS}
 */
public record ConnectionSettings(SortedMap<String, String> values) {
    public static final String ENDPOINTS = "endpoints";
    public static final String TLS_CA = "tls-ca";
    public static final String TLS_CERT = "tls-cert";
    public static final String TLS_KEY = "tls-key";
    public static final String TLS_SERVER_NAME = "tls-server-name";
    public static final String TOKEN_FILE = "token-file";

    /** All keys. */
    public static final List<String> KEYS = List.of(ENDPOINTS, TLS_CA, TLS_CERT, TLS_KEY, TLS_SERVER_NAME, TOKEN_FILE);

    /** The keys whose values are file paths. */
    private static final List<String> FILES = List.of(TLS_CA, TLS_CERT, TLS_KEY, TOKEN_FILE);

    public ConnectionSettings {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** Reads the settings from environment variables: LBCTL_TLS_CA sets tls-ca. */
    public static ConnectionSettings of(Map<String, String> environment) {
        SortedMap<String, String> values = new TreeMap<>();
        for (String key : KEYS) {
            String value = environment.getOrDefault(variable(key), "");
            if (!value.isBlank()) {
                values.put(key, value);
            }
        }
        return new ConnectionSettings(values);
    }

    /** Returns the environment variable for a key. */
    static String variable(String key) {
        return "LBCTL_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Returns the value of a key. */
    public Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns a copy with absolute file paths. */
    public ConnectionSettings withAbsolutePaths() {
        SortedMap<String, String> all = new TreeMap<>(values);
        FILES.forEach(key -> all.computeIfPresent(
                key, (_, file) -> Path.of(file).toAbsolutePath().normalize().toString()));
        return new ConnectionSettings(all);
    }

    /** Returns a copy in which missing keys take their values from the defaults. */
    public ConnectionSettings withDefaults(ConnectionSettings defaults) {
        SortedMap<String, String> all = new TreeMap<>(defaults.values);
        all.putAll(values);
        return new ConnectionSettings(all);
    }
}
