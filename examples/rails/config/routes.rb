Rails.application.routes.draw do
  resources :replies, only: :update
  post "topics/:id/clear", to: "topics#clear", as: :clear_topic
end
