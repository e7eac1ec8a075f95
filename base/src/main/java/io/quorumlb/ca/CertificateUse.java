package io.quorumlb.ca;

import java.util.Locale;
import java.util.regex.Pattern;

/** The holder of a certificate: a node, or a client with a role. Nodes read it from the organisational unit. */
public enum CertificateUse {
    NODE("[a-z0-9][a-z0-9-]{0,62}", "a node ID of 1..63 characters from a-z, 0-9 and -, not starting with -"),
    VIEWER,
    TENANT,
    OPERATOR,
    DEPLOYER,
    ADMIN;

    private static final String UNIT_PREFIX = "quorumlb-";

    private final Pattern name;
    private final String nameRule;

    CertificateUse() {
        this("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}", "1..64 letters, digits and . _ @ -, starting with a letter or digit");
    }

    CertificateUse(String name, String nameRule) {
        this.name = Pattern.compile(name);
        this.nameRule = nameRule;
    }

    /** Returns the value of {@code --for}. */
    public String optionValue() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the organisational unit. */
    String unit() {
        return UNIT_PREFIX + optionValue();
    }

    /** Returns true if the name is valid for this use. */
    public boolean allows(String commonName) {
        return name.matcher(commonName).matches();
    }

    /** Describes the valid names. */
    public String nameRule() {
        return nameRule;
    }

    /** Returns the base name of the certificate and key files. */
    public String fileName() {
        return this == NODE ? "node" : "client";
    }
}
