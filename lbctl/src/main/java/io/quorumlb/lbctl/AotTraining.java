package io.quorumlb.lbctl;

import io.quorumlb.lbctl.run.Console;

/**
 * The training run for the AOT cache. The cache is built from a single process, so this class runs several command
 * lines in one to cover both the unix socket and TLS.
 */
final class AotTraining {
    private AotTraining() {}

    /**
     * Runs the command lines in order and ignores their results.
     *
     * @param args one command line each, with arguments separated by single spaces
     */
    public static void main(String[] args) {
        for (String line : args) {
            int _ = Lbctl.run(line.split(" ", -1), Console.ofProcess());
        }
    }
}
