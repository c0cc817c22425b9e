package dev.logkv.cli.option;

import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Makes the {@link StoreDirectory} optional, for a command that has another way to find its store.
 */
public final class OptionalDirectory implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
        PositionalParamSpec directory = command.positionalParameters().getFirst();
        command.remove(directory);
        return command.add(
                PositionalParamSpec.builder(directory).arity("0..1").required(false).build());
    }
}
