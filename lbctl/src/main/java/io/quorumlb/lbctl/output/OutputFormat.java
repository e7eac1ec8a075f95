package io.quorumlb.lbctl.output;

/** The values of {@code --output}. */
public enum OutputFormat {
    /** Human-readable tables. */
    TABLE,
    /** Tables with all columns, including labels, revisions and IDs. */
    WIDE,
    /** The proto3 JSON of the response. */
    JSON,
    /** The JSON form, printed as YAML. */
    YAML
}
