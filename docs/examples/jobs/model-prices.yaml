# One table of language models by provider and model, from two public price lists in nested JSON:
#   litellm-VERSION.json  model_prices_and_context_window_backup.json of github.com/BerriAI/litellm
#   genai-prices.json     prices/data.json of github.com/pydantic/genai-prices
#
#   stemectl load model-prices.yaml --dir DATA
#   stemectl table prices.csv --sources
#   stemectl load model-prices.yaml --dir DATA --file litellm=DATA/litellm-1.114.2.json.gz
sources:
  genai-prices:
    file: genai-prices.json.gz
    class: Expert
    mapping:
      rows: "*.models"
      subject_column: key
      value_columns: [input_price, output_price, context_window]
      object_type: number
      fields:
        key: {join: [$parent.id, id], with: /}
        # Of dated prices this takes the last, and of tiered ones the base.
        input_price:
          from: [prices.-1.prices.input_mtok.base, prices.-1.prices.input_mtok, prices.input_mtok.base, prices.input_mtok]
        output_price:
          from: [prices.-1.prices.output_mtok.base, prices.-1.prices.output_mtok, prices.output_mtok.base, prices.output_mtok]

  litellm:
    file: litellm-1.111.0.json.gz
    class: Expert
    mapping:
      rows: "*"
      subject_column: key
      value_columns: [input_price, output_price, context_window]
      object_type: number
      keep_last: true # some models are listed under several names, which give the same key
      fields:
        provider:
          from: litellm_provider
          normalize: ^vertex_ai.*=vertex_ai
          lookup: # to the names that genai-prices uses
            bedrock: aws
            bedrock_converse: aws
            cohere_chat: cohere
            fireworks_ai: fireworks
            gemini: google
            moonshot: moonshotai
            together_ai: together
            vertex_ai: google-vertex
            voyage: voyageai
            xai: x-ai
            zai: zhipuai
        model:
          from: $key
          normalize: ['^[^/]+/(.+)=$1', '^accounts/fireworks/models/(.+)=$1']
        key: {join: [provider, model], with: /}
        input_price: {from: input_cost_per_token}
        output_price: {from: output_cost_per_token}
        context_window: {from: max_input_tokens}
      columns:
        input_price: {scale: 1e6}
        output_price: {scale: 1e6}
      skip:
        - {column: litellm_provider, if: ^$}
        - {column: $key, if: ^sample_spec$}

predicates:
  input_price: {type: number, tolerance: 1%, description: US dollars for a million tokens of input}
  output_price: {type: number, tolerance: 1%, description: US dollars for a million tokens of output}
  context_window: {type: number, description: in tokens}
