using Compat.Platform.Shells;

namespace Compat.Web.Console.Connect;

/// <summary>The examples whose libraries take librdkafka's settings.</summary>
internal sealed class LibrdkafkaExamples(ClientSetup access, string topic)
{
    public Example CSharp() => new("csharp", "C#", "Program.cs", "dotnet new console && dotnet add package Confluent.Kafka", "dotnet run", $$"""
        using Confluent.Kafka;

        var config = new Dictionary<string, string>
        {
        {{Lines("csharp", "Environment.GetEnvironmentVariable(\"NAME\")!", (name, value) => $"    [{name}] = {value},")}}
        };

        using var producer = new ProducerBuilder<string, string>(config).Build();
        await producer.ProduceAsync("{{topic}}", new() { Value = "hello from C#" });

        var consumerConfig = new ConsumerConfig(config) { GroupId = "csharp-app", AutoOffsetReset = AutoOffsetReset.Earliest };
        using var consumer = new ConsumerBuilder<string, string>(consumerConfig).Build();
        consumer.Subscribe("{{topic}}");
        while (true)
        {
            Console.WriteLine(consumer.Consume().Message.Value);
        }
        """);

    public Example Python() => new("python", "Python", "app.py", "pip install confluent-kafka", "python3 app.py", $$"""
        {{(access.Mechanism is null ? "" : "import os\n")}}from confluent_kafka import Consumer, Producer

        config = {
        {{Lines("python", "os.environ[\"NAME\"]", (name, value) => $"    {name}: {value},")}}
        }

        producer = Producer(config)
        producer.produce("{{topic}}", "hello from Python")
        producer.flush()

        consumer = Consumer({**config, "group.id": "python-app", "auto.offset.reset": "earliest"})
        consumer.subscribe(["{{topic}}"])
        try:
            while True:
                record = consumer.poll(1)
                if record is not None:
                    print(record.error() or record.value(), flush=True)
        finally:
            consumer.close()
        """);

    public Example Rust() => new("rust", "Rust", "src/main.rs", $"cargo init && cargo add rdkafka{RustFeatures}", "cargo run", $$"""
        use rdkafka::consumer::{BaseConsumer, Consumer};
        use rdkafka::producer::{BaseProducer, BaseRecord, Producer};
        use rdkafka::{ClientConfig, Message};
        use std::time::Duration;

        fn main() -> Result<(), Box<dyn std::error::Error>> {
            let mut config = ClientConfig::new();
        {{Lines("rust", "std::env::var(\"NAME\")?", (name, value) => $"    config.set({name}, {value});")}}

            let producer: BaseProducer = config.create()?;
            let record = BaseRecord::<(), str>::to("{{topic}}").payload("hello from Rust");
            producer.send(record).map_err(|(error, _)| error)?;
            producer.flush(Duration::from_secs(30))?;

            config.set("group.id", "rust-app").set("auto.offset.reset", "earliest");
            let consumer: BaseConsumer = config.create()?;
            consumer.subscribe(&["{{topic}}"])?;
            for result in consumer.iter() {
                match result {
                    Ok(record) => println!("{}", String::from_utf8_lossy(record.payload().unwrap_or_default())),
                    Err(error) => eprintln!("{error}"),
                }
            }
            Ok(())
        }
        """);

    public Example Cpp() => new("cpp", "C++", "app.cpp", "sudo apt-get install g++ librdkafka-dev", "g++ app.cpp -o app -lrdkafka++ && ./app", $$"""
        #include <librdkafka/rdkafkacpp.h>
        #include <cstdlib>
        #include <iostream>
        #include <memory>

        static std::string error;

        static void check(bool ok) {
            if (!ok) {
                std::cerr << error << std::endl;
                std::exit(1);
            }
        }

        int main() {
            std::unique_ptr<RdKafka::Conf> config(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
            auto set = [&](const std::string &name, const char *value) {
                error = name + " has no value";
                check(value && config->set(name, value, error) == RdKafka::Conf::CONF_OK);
            };
        {{Lines("cpp", "std::getenv(\"NAME\")", (name, value) => $"    set({name}, {value});")}}

            std::unique_ptr<RdKafka::Producer> producer(RdKafka::Producer::create(config.get(), error));
            check(producer != nullptr);
            std::string value = "hello from C++";
            producer->produce("{{topic}}", RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                              &value[0], value.size(), nullptr, 0, 0, nullptr);
            producer->flush(30000);

            set("group.id", "cpp-app");
            set("auto.offset.reset", "earliest");
            std::unique_ptr<RdKafka::KafkaConsumer> consumer(RdKafka::KafkaConsumer::create(config.get(), error));
            check(consumer != nullptr);
            consumer->subscribe({"{{topic}}"});
            while (true) {
                std::unique_ptr<RdKafka::Message> record(consumer->consume(1000));
                if (record->err() == RdKafka::ERR_NO_ERROR) {
                    std::cout.write(static_cast<const char *>(record->payload()), record->len()) << std::endl;
                } else if (record->err() != RdKafka::ERR__TIMED_OUT) {
                    std::cerr << record->errstr() << std::endl;
                }
            }
        }
        """);

    public Example Shell() => new("shell", "Shell", "app.sh", "sudo apt-get install kcat", "sh app.sh", $$"""
        kafka() {
            kcat -b {{ShellQuoting.ForSh(access.BootstrapServers)}} -X client.id=shell-app{{string.Concat(access.Librdkafka.ConvertAll(Option))}} "$@"
        }

        echo "hello from the shell" | kafka -P -t {{topic}}
        kafka -u -X auto.offset.reset=earliest -G shell-app {{(topic.StartsWith('-') ? "-- " : "")}}{{topic}}
        """);

    // SCRAM needs OpenSSL too, and only curl fetches tokens.
    private string RustFeatures =>
        access.Mechanism == ClientSetup.OAuth ? " --features ssl,curl"
        : access.Authority is not null || access.Mechanism is not (null or ClientSetup.Plain) ? " --features ssl"
        : "";

    private static string Option(ClientSetting setting) =>
        " \\\n        -X " + (setting.IsVariable ? $"\"{setting.Name}=${setting.Value}\"" : ShellQuoting.ForSh($"{setting.Name}={setting.Value}"));

    private string Lines(string id, string variable, Func<string, string, string> format) => Example.Lines(access, id, access.Librdkafka, variable, format);
}
