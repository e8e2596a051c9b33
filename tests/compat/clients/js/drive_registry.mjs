// Drives the serializers of @confluentinc/schemaregistry or @kafkajs/confluent-schema-registry. The protocol is described in ../README.md.
// Every command gets a new client, so that no cache hides what the registry answers.

import { Buffer } from 'node:buffer';
import { createRequire } from 'node:module';
import process from 'node:process';
import { createInterface } from 'node:readline';

/**
 * @typedef {{ name: string, subject: string, schema: string }} Reference
 * @typedef {{ topic: string, type: 'AVRO' | 'JSON' | 'PROTOBUF', schema: string, references: Reference[], value: any, bytes: string }} Arguments
 * @typedef {{ serialize(args: Arguments): Promise<Buffer>, deserialize(args: Arguments, bytes: Buffer): Promise<unknown> }} Serdes
 */

// Confluent's package loads Protobuf's CommonJS build, and descriptors must come from the same copy.
const require = createRequire(import.meta.url);
const [library, url] = process.argv.slice(2);
const write = (/** @type {object} */ message) => process.stdout.write(JSON.stringify(message) + '\n');

/**
 * What protoc would generate for a file whose messages have only scalar and message fields.
 * @param {string} name
 * @param {string} text
 * @param {string[]} imports
 */
function descriptorOf(name, text, imports) {
  const { create } = require('@bufbuild/protobuf');
  const { FileDescriptorProtoSchema, FieldDescriptorProto_Type: Type, FieldDescriptorProto_Label: Label } = require('@bufbuild/protobuf/wkt');
  const { root, package: packageName = '' } = require('protobufjs').parse(text);
  const fieldOf = (/** @type {import('protobufjs').Field} */ { name, id, type }) => {
    const scalar = Type[/** @type {keyof typeof Type} */ (type.toUpperCase())];
    return { name, jsonName: name, number: id, label: Label.OPTIONAL, ...(scalar ? { type: scalar } : { type: Type.MESSAGE, typeName: `.${type}` }) };
  };
  const messages = /** @type {import('protobufjs').Type[]} */ (root.define(packageName).nestedArray);
  const messageType = messages.map(message => ({ name: message.name, field: message.fieldsArray.map(fieldOf) }));
  return create(FileDescriptorProtoSchema, { name, package: packageName, syntax: 'proto3', dependency: imports, messageType });
}

/** @returns {Serdes} */
function confluent() {
  const { createFileRegistry, createMutableRegistry, fromJson, toJson } = require('@bufbuild/protobuf');
  const serdes = require('@confluentinc/schemaregistry');
  const connect = () => new serdes.SchemaRegistryClient({ baseURLs: [url] });

  // This serializer registers the descriptors of the message and its imports by itself.
  function serializeProtobuf(/** @type {Arguments} */ { topic, schema, references, value }) {
    const imported = new Map(references.map(reference => [reference.name, descriptorOf(reference.name, reference.schema, [])]));
    const files = createFileRegistry(descriptorOf('order.proto', schema, [...imported.keys()]), name => imported.get(name));
    const [message] = files.getFile('order.proto')?.messages ?? [];
    const serializer = new serdes.ProtobufSerializer(connect(), serdes.SerdeType.VALUE, { autoRegisterSchemas: true, registry: createMutableRegistry(files) });
    return serializer.serialize(topic, fromJson(message, value));
  }

  return {
    async serialize(args) {
      const { topic, type: schemaType, schema, value } = args;
      if (schemaType === 'PROTOBUF') return serializeProtobuf(args);
      const client = connect();
      const references = [];
      for (const { name, subject, schema } of args.references) {
        await client.register(subject, { schemaType, schema });
        references.push({ name, subject, version: await client.getVersion(subject, { schemaType, schema }) });
      }
      await client.register(`${topic}-value`, { schemaType, schema, references });
      const Serializer = schemaType === 'AVRO' ? serdes.AvroSerializer : serdes.JsonSerializer;
      return new Serializer(client, serdes.SerdeType.VALUE, { useLatestVersion: true, validate: true }).serialize(topic, value);
    },
    async deserialize({ topic, type }, bytes) {
      if (type !== 'PROTOBUF') {
        const Deserializer = type === 'AVRO' ? serdes.AvroDeserializer : serdes.JsonDeserializer;
        return new Deserializer(connect(), serdes.SerdeType.VALUE, { validate: true }).deserialize(topic, bytes);
      }
      const deserializer = new serdes.ProtobufDeserializer(connect(), serdes.SerdeType.VALUE, {});
      const value = await deserializer.deserialize(topic, bytes);
      const message = deserializer.fileRegistry.getMessage(value.$typeName);
      return message && toJson(message, value);
    },
  };
}

/** @returns {Serdes} */
function kafkajs() {
  const { SchemaRegistry, SchemaType } = require('@kafkajs/confluent-schema-registry');
  const connect = () => new SchemaRegistry({ host: url });
  return {
    async serialize({ topic, type: typeName, schema, references, value }) {
      const registry = connect();
      const type = SchemaType[typeName];
      for (const reference of references) {
        await registry.register({ type, schema: reference.schema }, { subject: reference.subject });
      }
      const { id } = await registry.register(
        { type, schema, references: references.map(({ name, subject }) => ({ name, subject, version: 1 })) }, { subject: `${topic}-value` });
      return registry.encode(id, value);
    },
    deserialize: (_, bytes) => connect().decode(bytes),
  };
}

const client = library.startsWith('@kafkajs/') ? kafkajs() : confluent();
/** @type {Record<string, (args: Arguments) => Promise<object>>} */
const operations = {
  serialize: async args => ({ bytes: (await client.serialize(args)).toString('base64') }),
  deserialize: async args => ({ value: await client.deserialize(args, Buffer.from(args.bytes, 'base64')) }),
};
write({ event: 'ready', client: `${library} ${require(`./node_modules/${library}/package.json`).version}` });
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  try {
    write({ id: command.id, ok: await operations[command.op](command) });
  } catch (thrown) {
    const error = /** @type {Error & { status?: number }} */ (thrown);
    process.stderr.write(`${error.stack}\n`);
    write({ id: command.id, error: { code: error.status ?? null, message: error.message } });
  }
}
process.exit(0);
