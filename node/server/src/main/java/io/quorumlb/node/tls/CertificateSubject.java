package io.quorumlb.node.tls;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.net.PlainText;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * Parses a certificate's subject: CN is the name, OU=quorumlb-ROLE a client's role, and OU=quorumlb-node marks a node.
 * OU=selector:SELECTOR confines a tenant.
 */
public final class CertificateSubject {
    private static final String ROLE_PREFIX = "quorumlb-";
    private static final String SELECTOR_PREFIX = "selector:";
    private static final String NODE = "quorumlb-node";

    private final String subject;
    private final List<String> names = new ArrayList<>();
    private final List<String> units = new ArrayList<>();

    private CertificateSubject(X509Certificate certificate) {
        subject = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
        try {
            for (Rdn rdn : new LdapName(subject).getRdns()) {
                collect(rdn);
            }
        } catch (NamingException e) {
            throw invalid("cannot be parsed: " + PlainText.of(String.valueOf(e.getMessage()), Caller.NAME_MAX));
        }
    }

    /**
     * Returns the caller.
     *
     * @throws IllegalArgumentException if the subject lacks a name or a role
     */
    public static Caller of(X509Certificate certificate, String address) {
        var read = new CertificateSubject(certificate);
        Role role = read.role();
        return new Caller(read.name(), role, address, read.selector());
    }

    /**
     * Returns the node ID.
     *
     * @throws IllegalArgumentException if the subject is not a node's
     */
    public static NodeId node(X509Certificate certificate) {
        var read = new CertificateSubject(certificate);
        if (!read.units.contains(NODE)) {
            throw read.invalid("is not a node's: expected OU %s".formatted(NODE));
        }
        return new NodeId(read.name());
    }

    private String name() {
        if (names.size() != 1) {
            throw invalid("has %d names: expected one CN".formatted(names.size()));
        }
        return names.getFirst();
    }

    private Role role() {
        List<Role> roles = units.stream()
                .map(CertificateSubject::role)
                .flatMap(Optional::stream)
                .toList();
        if (roles.size() != 1) {
            throw invalid(
                    "has %d roles: expected one OU of quorumlb-viewer, quorumlb-tenant, quorumlb-operator, quorumlb-deployer and quorumlb-admin"
                            .formatted(roles.size()));
        }
        return roles.getFirst();
    }

    private LabelSelector selector() {
        List<String> selectors =
                units.stream().filter(unit -> unit.startsWith(SELECTOR_PREFIX)).toList();
        if (selectors.size() > 1) {
            throw invalid("has %d selectors: expected one OU with all terms".formatted(selectors.size()));
        }
        return selectors.isEmpty()
                ? LabelSelector.ALL
                : LabelSelector.parse(selectors.getFirst().substring(SELECTOR_PREFIX.length()));
    }

    private void collect(Rdn rdn) throws NamingException {
        NamingEnumeration<? extends Attribute> attributes = rdn.toAttributes().getAll();
        while (attributes.hasMore()) {
            Attribute attribute = attributes.next();
            for (int i = 0; i < attribute.size(); i++) {
                String value = String.valueOf(attribute.get(i));
                switch (attribute.getID().toUpperCase(Locale.ROOT)) {
                    case "CN" -> names.add(value);
                    case "OU" -> units.add(value);
                    default -> {
                        // Other attributes are ignored.
                    }
                }
            }
        }
    }

    private static Optional<Role> role(String unit) {
        for (Role role : Role.values()) {
            if (unit.equals(ROLE_PREFIX + role.displayName())) {
                return Optional.of(role);
            }
        }
        return Optional.empty();
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("subject '%s' %s".formatted(PlainText.of(subject, 200), problem));
    }
}
